import { formatImportedTransactions } from '../../../../../test/support/history/format-transactions.js';
import type { History } from '../../../../history/history.js';
import { importWarningsOf, whyVerdictIsRuledOut } from '../../../../history/import-notes.js';
import { createLogSource } from '../../../../history/logs/source.js';
import { readJepsen } from './read.js';

/** Formats one Jepsen operation map. */
const op = (process: unknown, type: string, f: string, value: string, more = '') =>
  `{:process ${process}, :type :${type}, :f :${f}, :value ${value}${more}}`;
const edn = (lines: readonly string[]): History =>
  readJepsen(createLogSource(Buffer.from(lines.join('\n')), 'log.edn'), false, { preloaded: false });
const APPEND = [op(0, 'invoke', 'txn', '[[:append 1 1]]'), op(0, 'ok', 'txn', '[[:append 1 1]]')];
const APPENDED = ['append', 'p0 ok 0..1: w 1 1'];

test('skips operations that are not transactions, and counts them in a warning', () => {
  const history = edn([
    op(1, 'invoke', 'drain', 'nil'),
    ...APPEND,
    op(1, 'ok', 'drain', '[1 2]'),
    op(0, 'invoke', 'read', 'nil'),
    op(2, 'invoke', 'read', '7'),
    op(0, 'info', 'read', 'nil'),
    op(0, 'invoke', 'txn', '[[:append 1 2]]'),
    op(0, 'fail', 'txn', '[[:append 1 2]]', ' :error [:abort "x"]'),
    op(2, 'ok', 'read', '{:a #{1}}'),
  ]);
  // The skipped read ended in info, which still ends the incarnation of its process.
  expect(formatImportedTransactions(history)).toEqual([...APPENDED, 'p0.2 fail 2..3: w 1 2']);
  expect(importWarningsOf(history)).toEqual([
    'skipped operations that are not transactions: 1 :drain (line 1), 2 :read (first on line 5)',
  ]);
  expect(history.length).toBe(4);
});

test('lists at most four kinds of skipped operations', () => {
  const others = Array.from({ length: 9 }, (_, k) => op(k, 'invoke', `f${k}`, `${k}`));
  expect(importWarningsOf(edn([...others, ...APPEND.map((line) => line.replace(':process 0', ':process 9'))]))).toEqual(
    [
      'skipped operations that are not transactions: 1 :f0 (line 1), 1 :f1 (line 2), 1 :f2 (line 3), 1 :f3 (line 4), and 5 more kinds',
    ],
  );
});

test.each([
  ['#{1}', 'generate', 2, ['skipped operations that are not set operations: 2 :generate']],
  ['1', 'add', 2, ['no successful read follows 2 of the 3 acknowledged adds']],
  ['1', 'add', 1, []],
])('the warnings if the last read returns %s, and :%s follows %d times', (result, f, count, warnings) => {
  const call = (name: string, value = '1') => [
    op(0, 'invoke', name, name === 'add' ? value : 'nil'),
    op(0, 'ok', name, value),
  ];
  const lines = [call('add'), call('read', result), ...Array(count).fill(call(f))].flat();
  expect(importWarningsOf(edn(lines))).toEqual(warnings);
});

test('gives no warning if nothing is skipped', () => {
  expect(importWarningsOf(edn(APPEND))).toEqual([]);
});

test('rejects an :f that is used for both transactions and other values', () => {
  const wrong = [op(0, 'invoke', 'txn', '5'), op(0, 'ok', 'txn', '5')];
  const message = 'the :value of :txn is not a list of micro-operations';
  expect(() => edn([...wrong, ...APPEND])).toThrow(`log.edn:1:45: ${message}`);
  expect(() => edn([...APPEND, ...wrong])).toThrow(
    'log.edn:3:45: unexpected "5}"; expected a list of micro-operations',
  );
  const empty = [op(0, 'invoke', 'txn', 'nil'), op(0, 'ok', 'txn', 'nil')];
  expect(importWarningsOf(edn([...empty, ...APPEND]))).toEqual([]);
});

test.each([
  ['a string', '"c1"', 'c1'],
  ['a keyword', ':c1', ':c1'],
  ['a large number', '99999999999999999999', '99999999999999999999'],
  ['a string of digits', '"12"', 'p12'],
])('accepts %s as a process name', (_, process, name) => {
  const lines = [op(process, 'invoke', 'txn', '[[:append 1 1]]'), op(process, 'ok', 'txn', '[[:append 1 1]]')];
  expect(formatImportedTransactions(edn(lines))).toEqual(['append', `${name} ok 0..1: w 1 1`]);
  const label = process === '"12"' ? 'process 12' : `process ${name}`;
  expect(() => edn([lines[0]!, lines[0]!])).toThrow(
    `log.edn:2:1: ${label} invokes an operation while its operation on line 1 is still open`,
  );
});

test('ignores the nemesis and :info notices from non-numeric processes', () => {
  const others = [
    op(':nemesis', 'info', 'kill', 'nil'),
    op(':nemesis', 'invoke', 'kill', '[[:append 1 1]]'),
    op('"nemesis"', 'ok', 'kill', '5'),
    op(':setup', 'info', 'log', '"x"'),
    op('[:a 1]', 'info', 'log', '"x"'),
  ];
  const history = edn([...others, ...APPEND, ...others]);
  expect([formatImportedTransactions(history), importWarningsOf(history)]).toEqual([APPENDED, []]);
});

describe('fail and info completions', () => {
  const invoke = op(0, 'invoke', 'txn', '[[:append 1 1] [:r 2 nil] [:append 2 1]]');
  const MODEL = 'append';

  test.each([
    ['info', '[[:append 1 1] [:r 2 [5 6]] [:append 2 1]]'],
    ['info', '[[:append 1 1]]'],
    ['fail', '[[:append 1 1] [:r 2 nil]]'],
    ['fail', '[:timeout "too late"]'],
    ['info', ':unknown'],
    ['info', '[]'],
    ['info', '[[:r 1 nil]]'],
    ['fail', '[[:append 1 1] [:append 2 1N] [:r 2 nil] [:r 3 nil] [:r 4 nil]]'.replace('[:append 2 1N] ', '')],
  ])('%s with %s uses the writes of the invoke and leaves the reads unknown', (type, value) => {
    expect(formatImportedTransactions(edn([invoke, op(0, type, 'txn', value)]))).toEqual([
      MODEL,
      `p0 ${type} 0..1: w 1 1, r 2 unknown, w 2 1`,
    ]);
  });

  test.each([
    ['[[:append 1 2]]', '2:44: completion has a different write than its invoke: [:append 1 2]]}'],
    ['[[:append 3 1]]', '2:44: completion has a different write than its invoke: [:append 3 1]]}'],
    ['[[:r 1 nil] [:append 7 7]]', '2:55: completion has a different write than its invoke: [:append 7 7]]}'],
    [
      '[[:append 1 1] [:r 2 nil] [:append 2 1] [:append 2 3]]',
      '2:43: completion has more writes than its invoke: [[:append 1 1]',
    ],
    ['[[:append 1 1] [:r 2 nil] [:append 2 nil]]', '2:80: unexpected "nil]]}"; expected a non-nil value to write'],
  ])('rejects an info with %s, whose writes differ from the invoke', (value, message) => {
    expect(() => edn([invoke, op(0, 'info', 'txn', value)])).toThrow(`log.edn:${message}`);
  });
});

describe('registers with the initial value 0', () => {
  const read = (process: number, found: string) => [
    op(process, 'invoke', 'txn', '[[:r :x nil] [:r :y nil]]'),
    op(process, 'ok', 'txn', `[[:r :x ${found}] [:r :y ${found}]]`),
  ];
  const write = (value: number) => [
    op(0, 'invoke', 'txn', `[[:w :x ${value}]]`),
    op(0, 'ok', 'txn', `[[:w :x ${value}]]`),
  ];

  test('treats an unwritten 0 as the initial value if no read returns nil', () => {
    const history = edn([...read(1, '0'), ...write(1)]);
    expect(formatImportedTransactions(history)).toEqual([
      'register',
      'p1 ok 0..1: r :x initial, r :y initial',
      'p0 ok 2..3: w :x 1',
    ]);
    expect(importWarningsOf(history)).toEqual([
      'no transaction writes 0, so reads of 0 are treated as reads of the initial value',
    ]);
  });

  test('treats 0 as an ordinary value if a read returns nil or a transaction writes it', () => {
    const history = edn([...read(1, '0'), ...read(2, 'nil')]);
    expect(formatImportedTransactions(history)[1]).toBe('p1 ok 0..1: r :x 0, r :y 0');
    expect(importWarningsOf(history)).toEqual([]);
    expect(formatImportedTransactions(edn([...read(1, '0'), ...write(0)]))[1]).toBe('p1 ok 0..1: r :x 0, r :y initial');
    expect(formatImportedTransactions(edn([...read(1, '7'), ...write(1)]))[1]).toBe('p1 ok 0..1: r :x 7, r :y 7');
  });
});

describe('the bank workload mixed with other operations', () => {
  test('skips operations that are not reads or transfers', () => {
    const history = edn([
      op(0, 'invoke', 'read', 'nil'),
      op(0, 'ok', 'read', '{0 10M, 1 -2.00M, [2 :a] nil, "b" 9N}'),
      op(1, 'invoke', 'audit', 'nil'),
      op(0, 'invoke', 'transfer', '{:from 0, :to 1, :amount 5}'),
    ]);
    expect(history.body(1)).toEqual({ do: 'read', balances: { 0: 10, 1: -2, '[2,"a"]': null, b: 9 } });
    expect(importWarningsOf(history)).toEqual([
      'skipped operations that are not reads or transfers: 1 :audit (line 3)',
    ]);
  });

  test('does not mistake a transaction log with one map read for a bank', () => {
    const lines = [op(1, 'invoke', 'read', 'nil'), op(1, 'ok', 'read', '{0 1}'), ...APPEND];
    expect(formatImportedTransactions(edn(lines))).toEqual(APPENDED);
  });
});

test('accepts any :time but requires an integer :index', () => {
  const timed = APPEND.map((line, k) => line.replace('}', `, :time ${['1.5e9', '#inst "2020"'][k]}}`));
  expect([formatImportedTransactions(edn(timed)), [...edn(timed).time]]).toEqual([APPENDED, [0, 1]]);
  const indexed = APPEND.map((line) => line.replace('}', ', :index 1.5}'));
  expect(() => edn(indexed)).toThrow('log.edn:1:69: :index is 1.5; expected an integer');
});

test('rejects a duplicate key in an operation', () => {
  expect(() => edn(['{:process 0, :type :invoke, :type :ok, :f :txn}'])).toThrow(
    'log.edn:1:1: operation has a duplicate key :type',
  );
});

test('accepts :read and :write, as used by the long-fork workload', () => {
  const lines = [
    op(0, 'invoke', 'write', '[[:write 0 1]]'),
    op(0, 'ok', 'write', '[[:w 0 1]]'),
    op(0, 'invoke', 'read', '[[:read 0 nil] [:r 1 nil]]'),
    op(0, 'ok', 'read', '[[:r 0 1] [:read 1 nil]]'),
  ];
  expect(formatImportedTransactions(edn(lines))).toEqual([
    'register',
    'p0 ok 0..1: w 0 1',
    'p0 ok 2..3: r 0 1, r 1 initial',
  ]);
});

test('the first skipped operation that succeeded rules out a pass', () => {
  const skipped = ['delete', 'read'].flatMap((f) => [op(1, 'invoke', f, '1'), op(1, 'ok', f, '1')]);
  expect(whyVerdictIsRuledOut(edn([...APPEND, ...skipped]), 'pass')).toMatch(/^the operation :delete on line 3/);
});
