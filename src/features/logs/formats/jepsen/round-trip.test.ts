import * as fc from 'fast-check';
import { formatImportedTransactions } from '../../../../../test/support/history/format-transactions.js';
import { minimalHeader } from '../../../../history/io/hand-written.js';
import { parseHistory } from '../../../../history/io/read.js';
import { createLogSource } from '../../../../history/logs/source.js';
import { readJepsen } from './read.js';

// The same transactions must import identically from every notation.
type Scalar = number | string | boolean;
type Value = Scalar | null | Scalar[];
type Micro = [kind: 'r' | 'w' | 'append', key: Scalar, value: Value];
interface Event {
  process: number;
  type: 'invoke' | 'ok' | 'fail' | 'info';
  value: Micro[];
}

const text = fc.string({
  unit: fc.constantFrom('a', 'Z', '"', '\\', ' ', ']', ':', '\n', 'ä', '\u{1f4b0}'),
  maxLength: 4,
});
const scalar: fc.Arbitrary<Scalar> = fc.oneof(fc.integer({ min: -2, max: 9 }), fc.maxSafeInteger(), text, fc.boolean());

/** A random plan: at each step, a process invokes a transaction or completes its open one. */
const steps = fc.array(
  fc.record({
    process: fc.nat(3),
    end: fc.constantFrom('ok' as const, 'ok' as const, 'fail' as const, 'info' as const),
    micro: fc.array(fc.record({ isWrite: fc.boolean(), key: scalar, found: fc.array(scalar, { maxLength: 4 }) }), {
      maxLength: 4,
    }),
  }),
  { minLength: 1, maxLength: 30 },
);
type Steps = typeof steps extends fc.Arbitrary<infer T> ? T : never;

function eventsOf(plan: Steps, isAppend: boolean): Event[] {
  const open = new Map<number, { end: Event['type']; result: Micro[] }>();
  const events: Event[] = [];
  let value = 1000;
  for (const { process, end, micro } of plan) {
    const pending = open.get(process);
    if (pending !== undefined) {
      events.push({ process, type: pending.end, value: pending.result });
      open.delete(process);
      continue;
    }
    const result = micro.map(({ isWrite, key, found }): Micro => {
      if (isWrite) return [isAppend ? 'append' : 'w', key, value++];
      // Avoid reading 0, because an unwritten 0 may be treated as the initial value.
      return ['r', key, isAppend ? found : found[0] || null];
    });
    events.push({
      process,
      type: 'invoke',
      value: result.map((element) => (element[0] === 'r' ? ['r', element[1], null] : element)),
    });
    open.set(process, { end, result });
  }
  return events;
}

function edn(value: Value | Micro | Micro[]): string {
  if (Array.isArray(value)) return `[${value.map((element) => edn(element as Value)).join(' ')}]`;
  return value === null ? 'nil' : JSON.stringify(value);
}

function asEdn(events: readonly Event[]): string {
  const micro = ([kind, key, value]: Micro) => `[:${kind} ${edn(key)} ${edn(value)}]`;
  return events
    .map((e) => `{:value [${e.value.map(micro).join(' ')}], :type :${e.type}, :process ${e.process}, :f :txn}`)
    .join(',\n');
}

function asTouchstone(events: readonly Event[]): string {
  const clients = ['p0', 'p1', 'p2', 'p3'];
  const line = ({ process, type, value }: Event) => {
    const body = type === 'invoke' ? { do: 'txn', ops: value } : type === 'ok' ? { ops: value } : undefined;
    return JSON.stringify({ v: 'client', k: type, node: `p${process}`, ...(body && { body }) });
  };
  return [JSON.stringify({ ...minimalHeader(), clients }), ...events.map(line)].join('\n');
}

test.each([
  ['lists', true],
  ['registers', false],
])('imports %s identically from EDN, JSON and the Touchstone format', async (_, isAppend) => {
  await fc.assert(
    fc.property(steps, (plan) => {
      const events = eventsOf(plan, isAppend);
      // Without an acknowledged write, the Touchstone format cannot distinguish values from versions.
      fc.pre(events.some(({ type, value }) => type === 'ok' && value.some(([kind]) => kind !== 'r')));
      const expected = formatImportedTransactions(parseHistory(Buffer.from(asTouchstone(events)), 'own'));
      fc.pre(expected[0] === (isAppend ? 'append' : 'register'));
      const json = events.map((event) => ({ ...event, f: 'txn' }));
      const read = (log: string, isJson: boolean) =>
        formatImportedTransactions(readJepsen(createLogSource(Buffer.from(log), 'log'), isJson, { preloaded: false }));
      expect(read(asEdn(events), false)).toEqual(expected);
      expect(read(`[${asEdn(events)}]`, false)).toEqual(expected);
      expect(read(JSON.stringify(json, null, 1), true)).toEqual(expected);
      expect(read(json.map((map) => JSON.stringify(map)).join('\n'), true)).toEqual(expected);
    }),
    { seed: 3, numRuns: 60 },
  );
});
