import { UNSUPPORTED_LEVELS } from '../../../../checkers/engines/transactions/levels.js';
import { CHECKERS } from '../../../../checkers/registry.js';
import { keyedRandom } from '../../../hosts/node-api/random.js';
import type { GenerationContext } from '../../../system/clients/operation.js';
import { CONSISTENCY_MODELS, checkOptionsOfModels } from './consistency-models.js';
import { buildTopology, type TopologyName } from './topology.js';
import { MAELSTROM_SYSTEMS } from './workloads.js';

const nodesOf = (count: number) => Array.from({ length: count }, (_, i) => `n${i}`);

/** Returns the arguments of consecutive operations of one run. */
function generate(
  system: keyof typeof MAELSTROM_SYSTEMS,
  operation: string,
  count: number,
  contextOf: (ordinal: number) => Partial<GenerationContext> = () => ({}),
) {
  const shared = { client: 'c1', nodes: nodesOf(2), state: {} };
  return Array.from({ length: count }, (_, ordinal) => {
    const draw = (purpose: string) => keyedRandom(1, purpose, 'c1')(ordinal);
    const context = { ...shared, ordinal, draw, ...contextOf(ordinal) } as GenerationContext;
    return MAELSTROM_SYSTEMS[system].operations[operation]!.draw(context);
  });
}

test.each(Object.entries(MAELSTROM_SYSTEMS))('the property of %s names existing rules', (name, system) => {
  const rules = system.spec.promises!.flatMap((property) => property.rules).map((rule) => rule.split('/'));
  expect(system.name).toBe(name);
  expect(rules.filter(([checker, rule]) => CHECKERS[checker!]?.rules[rule!] === undefined)).toEqual([]);
});

test.each<[TopologyName, number, string]>([
  ['grid', 5, '13 024 1 04 13'],
  ['line', 1, ''],
  ['line', 3, '1 02 1'],
  ['total', 3, '12 02 01'],
  ['tree', 4, '12 03 0 1'],
  ['tree3', 5, '123 04 0 0 1'],
  ['tree4', 6, '1234 05 0 0 0 1'],
])('the %s topology of %i nodes', (name, count, expected) => {
  const lists = Object.values(buildTopology(name, nodesOf(count)));
  expect(lists.map((list) => list.sort().join('').replaceAll('n', '')).join(' ')).toBe(expected);
});

test('messages count from 0, and deltas cover their range', () => {
  expect(generate('broadcast', 'broadcast', 3)).toEqual([{ message: 0 }, { message: 1 }, { message: 2 }]);
  const rangeOf = (system: 'g-counter' | 'pn-counter') => {
    const deltas = generate(system, 'add', 200).map(({ delta }) => delta as number);
    return [Math.min(...deltas), Math.max(...deltas)];
  };
  expect([rangeOf('g-counter'), rangeOf('pn-counter')]).toEqual([
    [0, 4],
    [-5, 4],
  ]);
});

test('lin-kv gives each group of clients a key, and leaves it after 20 sessions or 40 operations', () => {
  const keysOf = (count: number, contextOf: (i: number) => Partial<GenerationContext>) =>
    generate('lin-kv', 'read', count, contextOf).map(({ key }) => key);
  expect(keysOf(6, (i) => ({ client: `c${i}`, clientIndex: i }))).toEqual([0, 0, 0, 0, 1, 1]);
  expect(keysOf(22, (i) => ({ indefinite: i })).slice(18)).toEqual([0, 0, 1, 1]);
  expect(keysOf(42, () => ({})).slice(38)).toEqual([0, 0, 1, 1]);
});

test('transactions number the writes of a key from 1, and then replace the key', () => {
  const config = { keyCount: 3, maxTxnLength: 2, maxWritesPerKey: 5 };
  const transactions = generate('txn-list-append', 'txn', 300, () => ({ config })).map(({ ops }) => ops as unknown[][]);
  expect(new Set(transactions.map(({ length }) => length))).toEqual(new Set([1, 2]));
  const writes = new Map<unknown, unknown[]>();
  for (const [f, key, value] of transactions.flat())
    if (f === 'append') writes.set(key, [...(writes.get(key) ?? []), value]);
  const sequences = [...writes.values()].map((values) => values.join(''));
  expect(sequences.filter((values) => !'12345'.startsWith(values))).toEqual([]);
  expect(sequences.filter((values) => values !== '12345').length).toBeLessThanOrEqual(3);
});

test('the last key is the most likely, and each one before it half as likely', () => {
  const config = { keyCount: 10, maxTxnLength: 1, maxWritesPerKey: 1e6 };
  const keys = generate('txn-rw-register', 'txn', 8000, () => ({ config })).map(
    ({ ops }) => (ops as number[][])[0]![1],
  );
  expect([7, 8, 9].map((key) => Math.round(keys.filter((one) => one === key).length / 1000))).toEqual([1, 2, 4]);
});

test('a final read is complete only if it reflects the acknowledged adds', () => {
  const ended = (kind: 'ok' | 'fail' | 'info', args: Record<string, unknown>) => ({
    name: 'add',
    arguments: args,
    kind,
    result: {},
  });
  const deltas = [ended('ok', { delta: 4 }), ended('info', { delta: -3 }), ended('fail', { delta: 1 })];
  const counter = MAELSTROM_SYSTEMS['pn-counter'].finalRead!;
  expect([0, 1, 2, 3, 4, 5].filter((value) => counter.isComplete!({ value }, deltas, {}))).toEqual([1, 4]);
  const adds = [ended('ok', { element: 0 }), ended('info', { element: 1 })];
  const set = MAELSTROM_SYSTEMS['g-set'].finalRead!;
  expect([[], [1], [0]].map((value) => set.isComplete!({ value }, adds, {}))).toEqual([false, false, true]);
});

test.each([
  [['read-committed', 'read-uncommitted'], 'read-committed', undefined],
  [['strong-serializable'], 'strict-serializable', undefined],
  [['monotonic-atomic-view'], 'read-committed', 'read-atomic'],
  [['causal', 'snapshot-isolation'], 'causal', 'strong-session-snapshot-isolation'],
])('the models %j are checked at %s', (models, level, sufficient) => {
  expect(checkOptionsOfModels(models)).toEqual({ level, sufficient, likeElle: true });
});

test("all of Elle's models are accepted", () => {
  expect(CONSISTENCY_MODELS).toEqual(expect.arrayContaining(UNSUPPORTED_LEVELS));
});
