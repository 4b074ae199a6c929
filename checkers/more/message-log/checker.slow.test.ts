import * as fc from 'fast-check';
import type { EventLine } from '../../../src/history/event.js';
import { historyFromEvents } from '../../../src/history/io/hand-written.js';
import { messageLog } from './checker.js';

type Pair = [offset: number, message: number];
type Fields = Record<string, unknown>;

const call = (request: Fields, result: Fields, outcome = 'ok'): EventLine[] => [
  { v: 'client', k: 'invoke', node: 'c1', body: JSON.stringify(request) },
  { v: 'client', k: outcome, node: 'c1', body: JSON.stringify(result) },
];
const check = (calls: EventLine[][]) => messageLog.check(historyFromEvents({ clients: ['c1'] }, calls.flat()), {});
const key = fc.constantFrom('a', 'b');

test('accepts correct logs with any offsets, and polls that are short, stale or empty', async () => {
  const action = fc.record({
    key,
    f: fc.constantFrom('send', 'send', 'poll', 'commit', 'list'),
    outcome: fc.constantFrom('ok', 'ok', 'fail', 'info'),
    n: fc.nat(5),
  });
  const style = fc.record({ start: fc.constantFrom(0, 1, 1000), gap: fc.nat(2), isGlobal: fc.boolean() });
  await fc.assert(
    fc.property(style, fc.array(action, { minLength: 10, maxLength: 40 }), ({ start, gap, isGlobal }, actions) => {
      const logs: Record<string, Pair[]> = { a: [], b: [] };
      const committed: Record<string, number> = {};
      const calls = actions.map(({ key, f, outcome, n }, msg) => {
        const log = logs[key];
        if (f === 'send') {
          const offset = start + (gap + 1) * (isGlobal ? msg : log.length);
          if (outcome === 'ok' || (outcome === 'info' && n > 2)) log.push([offset, msg]);
          return call({ do: 'send', key, msg }, { offset }, outcome);
        }
        if (f === 'poll') {
          const pairs = log.filter(([offset]) => offset >= start + n).slice(0, msg % 4);
          const msgs = pairs.length > 0 ? { [key]: pairs } : [null, {}, { [key]: null }, { [key]: [] }][n % 4];
          return call({ do: 'poll', offsets: { [key]: start + n } }, { msgs }, outcome);
        }
        if (f === 'commit') {
          committed[key] = log[n]?.[0] ?? 0;
          return call({ do: 'commit_offsets', offsets: { [key]: committed[key] } }, {}, outcome);
        }
        const next = log.find(([offset]) => offset > (committed[key] ?? -1))?.[0];
        return call({ do: 'list_committed_offsets' }, { offsets: { [key]: n > 2 ? next : committed[key] } });
      });
      const finalPoll = call({ do: 'poll', offsets: { a: 0, b: 0 }, final: true }, { msgs: logs });
      expect(check([...calls, finalPoll])).toMatchObject({ violations: [], unjudged: [] });
    }),
    { seed: 1, numRuns: 300 },
  );
});

test('rejects a poll exactly if it is not a prefix of the log from the requested offset', async () => {
  const offsets = fc.uniqueArray(fc.nat(6), { minLength: 1, maxLength: 4 });
  const pair = fc.tuple(fc.nat(6), fc.constantFrom(0, 0, 0, 0, 1));
  let accepted = 0;
  await fc.assert(
    fc.property(offsets, fc.nat(4), fc.array(pair, { minLength: 1, maxLength: 2 }), (known, from, picks) => {
      const log = known.toSorted((a, b) => a - b).map((offset): Pair => [offset, offset * 2]);
      const polled = picks.map(
        ([pick, change]): Pair => [log[pick % log.length][0], log[pick % log.length][1] + change],
      );
      const sends = log.map(([offset, msg]) => call({ do: 'send', key: 'a', msg }, { offset }));
      const { violations } = check([...sends, call({ do: 'poll', offsets: { a: from } }, { msgs: { a: polled } })]);
      const prefix = log.filter(([offset]) => offset >= from).slice(0, polled.length);
      const isPrefix = JSON.stringify(prefix) === JSON.stringify(polled);
      accepted += Number(isPrefix);
      expect(violations.length === 0).toBe(isPrefix);
    }),
    { seed: 1, numRuns: 1000 },
  );
  expect(accepted > 50 && accepted < 950).toBe(true);
});
