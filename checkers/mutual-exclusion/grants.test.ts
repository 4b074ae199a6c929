import * as fc from 'fast-check';
import { type HandWrittenEvent, historyFromEvents, minimalHeader } from '../../src/history/io/hand-written.js';
import { mutualExclusion } from './checker.js';

/** n1 grants a lease of 1 s every 1.5 s, each to another node. A grant takes `delays[i]` ms, and its holder enters at once. */
function listBrokenRules(tokens: readonly number[], delays: readonly number[]): string[] {
  const holders = tokens.map((_, i) => `n${i + 2}`);
  const events = tokens.flatMap((token, i) => {
    const [sent, arrived] = [1500 * i, 1500 * i + delays[i]].map((ms) => ms * 1e6 + i);
    const node = holders[i];
    return [
      { t: sent, v: 'relay', k: 'send', node: 'n1', seq: i + 1, to: node, type: 'grant', body: `{"fence":${token}}` },
      { t: arrived, v: 'relay', k: 'deliver', node, from: 'n1', fromSeq: i + 1 },
      ...['enter', 'leave'].map((k) => ({ t: arrived, v: 'node', k, node, body: `{"token":${token}}` })),
    ];
  });
  const section = { enter: 'enter', leave: 'leave', lease: '1s', token: 'token' };
  const spec = { ...minimalHeader().spec, open: true as const, mutualExclusion: section };
  const header = { spec, nodes: ['n1', ...holders], host: 'sim' as const };
  const history = historyFromEvents(header, events.sort((a, b) => a.t - b.t) as HandWrittenEvent[]);
  return [...new Set(mutualExclusion.check(history, {}).violations.map(({ rule }) => rule))];
}

test('the verdict on tokens depends on the order of their grants, and not on when the holders enter', async () => {
  const delays = fc.array(fc.integer({ min: 1, max: 6000 }), { minLength: 3, maxLength: 3 });
  const ascending = fc.uniqueArray(fc.nat(99), { minLength: 3, maxLength: 3 }).map((all) => all.sort((a, b) => a - b));
  await fc.assert(
    fc.property(ascending, delays, ([a, b, c], late) => {
      expect(listBrokenRules([a, b, c], late)).toEqual([]);
      for (const wrong of [
        [b, a, c],
        [a, c, b],
        [a, b, b],
      ])
        expect(listBrokenRules(wrong, late)).toEqual(['token']);
    }),
    { seed: 1, numRuns: 30 },
  );
});

test('a holder whose two late grants arrive together is not accused', () => {
  const grants = [
    ['n2', 1],
    ['n2', 2],
    ['n3', 3],
  ] as const;
  const send = (i: number) => {
    const [to, fence] = grants[i];
    return { v: 'relay', k: 'send', node: 'n1', seq: i + 1, to, type: 'grant', body: `{"fence":${fence}}` };
  };
  const deliver = (i: number) => ({ v: 'relay', k: 'deliver', node: grants[i][0], from: 'n1', fromSeq: i + 1 });
  const hold = (i: number) =>
    ['enter', 'leave'].map((k) => ({ v: 'node', k, node: grants[i][0], body: `{"token":${grants[i][1]}}` }));
  const events = [send(0), send(1), send(2), deliver(2), ...hold(2), deliver(0), deliver(1), ...hold(0), ...hold(1)];
  const section = { enter: 'enter', leave: 'leave', lease: '1s', token: 'token' };
  const spec = { ...minimalHeader().spec, open: true as const, mutualExclusion: section };
  const timed = events.map((event, i) => ({ ...event, t: i * 1.5e9 })) as HandWrittenEvent[];
  const history = historyFromEvents({ spec, nodes: ['n1', 'n2', 'n3'], host: 'sim' }, timed);
  expect(mutualExclusion.check(history, {}).violations).toEqual([]);
});
