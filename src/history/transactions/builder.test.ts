import * as fc from 'fast-check';
import { createTransactionsBuilder } from './builder.js';
import { INITIAL_VERSION, MICRO_OP, type Transactions, TX_OUTCOME, UNKNOWN_VERSION } from './model.js';
import type { LogScalar } from './tokens.js';

const ORDERING = { hasRealTime: true, enforcesSessionOrder: false };

/** A micro-operation as the tests write it. */
type Micro = [kind: 'r' | 'w', key: LogScalar, value: unknown, replaced?: unknown];

test('builds the columns of a list-append history', () => {
  const builder = createTransactionsBuilder('append', ORDERING);
  builder.begin(0, TX_OUTCOME.ok, 0, 2);
  builder.write('x', 1);
  builder.readList('y', []);
  builder.end();
  builder.begin(1, TX_OUTCOME.info, 1, 3);
  builder.read('x', undefined);
  builder.write('x', 2);
  builder.end();
  builder.begin(0, TX_OUTCOME.ok, 4, -1);
  builder.readList('x', [1, 2]);
  builder.end();
  const { keyName, valueName, ...columns } = builder.done();
  expect(columns).toEqual({
    model: 'append',
    count: 3,
    outcome: Uint8Array.of(TX_OUTCOME.ok, TX_OUTCOME.info, TX_OUTCOME.ok),
    invoked: Int32Array.of(0, 1, 4),
    completed: Int32Array.of(2, 3, -1),
    session: Int32Array.of(0, 1, 0),
    sessions: 2,
    first: Int32Array.of(0, 2, 4, 5),
    micro: Uint8Array.of(MICRO_OP.write, MICRO_OP.read, MICRO_OP.read, MICRO_OP.write, MICRO_OP.read),
    key: Int32Array.of(0, 1, 0, 0, 0),
    keys: 2,
    version: Int32Array.of(0, INITIAL_VERSION, UNKNOWN_VERSION, 1, 1),
    list: Int32Array.of(0, 0, 0, 0, 0, 2),
    lists: Int32Array.of(0, 1),
    versions: 2,
    keyOf: Int32Array.of(0, 0),
    ...ORDERING,
  });
  expect([keyName(0), keyName(1), valueName(0), valueName(1)]).toEqual(['x', 'y', '1', '2']);
});

test('distinguishes keys that look alike but have different types', () => {
  const builder = createTransactionsBuilder('register', ORDERING);
  const keys: LogScalar[] = [5, '5', true, 'true', 2n ** 60n, '1152921504606846976', -5, 1.5, 'a b', 'ab'];
  builder.begin(0, TX_OUTCOME.ok, 0, 1);
  for (const key of keys) builder.write(key, 1);
  builder.end();
  const { keyName, keys: count } = builder.done();
  expect(Array.from({ length: count }, (_, key) => keyName(key))).toEqual([
    '5',
    '"5"',
    'true',
    '"true"',
    '1152921504606846976',
    '"1152921504606846976"',
    '-5',
    '1.5',
    '"a b"',
    'ab',
  ]);
  expect(builder.duplicate()).toBeUndefined();
});

test('reports the first value that is written twice', () => {
  const builder = createTransactionsBuilder('register', ORDERING);
  for (const [t, value] of [7, 8, 7, 8].entries()) {
    builder.begin(0, TX_OUTCOME.fail, 2 * t, 2 * t + 1);
    builder.write('x', value);
    builder.end();
  }
  expect(builder.duplicate()).toEqual({ key: 'x', value: '7', first: 0, second: 2 });
});

test('throws on incorrect use', () => {
  const append = createTransactionsBuilder('append', ORDERING);
  append.begin(0, TX_OUTCOME.ok, 0, 5);
  expect(() => append.begin(0, TX_OUTCOME.ok, 1, 4)).toThrow('in completion order');
  expect(() => append.read('x', 1)).toThrow('use readList');
  const register = createTransactionsBuilder('register', ORDERING);
  expect(() => register.readList('x', [])).toThrow('no lists');
  expect(() => register.write('x', undefined)).toThrow('a write must have a value');
});

const scalar = fc.oneof(
  { weight: 5, arbitrary: fc.integer({ min: -3, max: 12 }) },
  fc.maxSafeInteger(),
  fc.bigInt({ min: -(2n ** 70n), max: 2n ** 70n }),
  fc.string({ maxLength: 4 }),
  fc.boolean(),
  fc.double({ noNaN: true, noDefaultInfinity: true }),
);
const runOptions = { seed: 7, numRuns: 200 };

test.each(['register', 'versioned', 'append'] as const)(
  'the %s model matches a naive implementation',
  async (model) => {
    const value = fc.option(scalar, { nil: null });
    const reads =
      model === 'append'
        ? fc.tuple(fc.constant<'r'>('r'), scalar, fc.option(fc.array(scalar, { maxLength: 6 }), { nil: undefined }))
        : fc.tuple(fc.constant<'r'>('r'), scalar, fc.oneof(value, fc.constant(undefined)));
    const writes = fc.tuple(
      fc.constant<'w'>('w'),
      scalar,
      scalar,
      model === 'versioned' ? value : fc.constant(undefined),
    );
    const history = fc.array(fc.array(fc.oneof(reads, writes) as fc.Arbitrary<Micro>, { maxLength: 6 }), {
      maxLength: 40,
    });
    await fc.assert(
      fc.property(history, (transactions) => {
        const builder = createTransactionsBuilder(model, ORDERING);
        for (const [t, operations] of transactions.entries()) {
          builder.begin(t % 3, t % 2, 2 * t, 2 * t + 1);
          for (const [kind, key, value, replaced] of operations) {
            if (kind === 'w') builder.write(key, value as LogScalar, replaced as LogScalar | null);
            else if (Array.isArray(value)) builder.readList(key, value);
            else builder.read(key, value as LogScalar);
          }
          builder.end();
        }
        const log = builder.done();
        const naive = createNaiveModel();
        expect(transactions.map((_, t) => read(log, t))).toEqual(
          transactions.map((operations) => operations.map((operation) => naive.number(operation, model))),
        );
        expect([log.keys, log.versions]).toEqual([naive.keys(), naive.versions()]);
      }),
      runOptions,
    );
  },
);

test('keeps the IDs of 100,000 keys and values stable', () => {
  const builder = createTransactionsBuilder('register', ORDERING);
  const n = 100_000;
  builder.begin(0, TX_OUTCOME.ok, 0, 1);
  for (let k = 0; k < n; k++) builder.write(k * 7919 - 50_000, k % 5 === 0 ? `v${k}` : k * 65_536);
  for (let k = n - 1; k >= 0; k--) builder.read(k * 7919 - 50_000, k % 5 === 0 ? `v${k}` : k * 65_536);
  builder.end();
  const { key, version, keys, versions } = builder.done();
  expect([keys, versions]).toEqual([n, n]);
  const mirrored = (column: Int32Array) => column.slice(0, n).reverse().join() === column.slice(n).join();
  expect([mirrored(key), mirrored(version), version[n]]).toEqual([true, true, n - 1]);
});

/** Returns the micro-operations of a transaction as lists of IDs. */
function read(log: Transactions, t: number): unknown[] {
  const operations: unknown[] = [];
  for (let op = log.first[t]!; op < log.first[t + 1]!; op++) {
    const elements = log.list === undefined ? [] : [...log.lists!.subarray(log.list[op]!, log.list[op + 1]!)];
    operations.push([log.micro[op], log.key[op], log.version[op], log.replaced?.[op], elements]);
  }
  return operations;
}

/** A naive reference that uses Maps of strings to number keys and versions in order of first appearance. */
function createNaiveModel() {
  const keys = new Map<string, number>();
  const versions = new Map<string, number>();
  const format = (value: unknown) => {
    const isInteger = typeof value === 'bigint' || Number.isInteger(value);
    if (isInteger && Number.isSafeInteger(Number(value))) return String(Number(value) + 0);
    return typeof value === 'string' ? `"${value}` : String(value);
  };
  const intern = (table: Map<string, number>, text: string) => {
    if (!table.has(text)) table.set(text, table.size);
    return table.get(text)!;
  };
  function version(key: number, value: unknown): number {
    if (value === undefined) return UNKNOWN_VERSION;
    return value === null ? INITIAL_VERSION : intern(versions, `${key} ${format(value)}`);
  }
  return {
    keys: () => keys.size,
    versions: () => versions.size,
    number([kind, name, value, replaced]: Micro, model: string): unknown[] {
      const key = intern(keys, format(name));
      const before = model === 'versioned' ? (kind === 'w' ? version(key, replaced) : UNKNOWN_VERSION) : undefined;
      const list = Array.isArray(value) ? value.map((element) => version(key, element)) : [];
      const at = Array.isArray(value) ? (list.at(-1) ?? INITIAL_VERSION) : version(key, value);
      return [kind === 'w' ? MICRO_OP.write : MICRO_OP.read, key, at, before, list];
    },
  };
}
