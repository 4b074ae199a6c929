import { formatImportedTransactions } from '../../../../../test/support/history/format-transactions.js';
import { importWarningsOf } from '../../../../history/import-notes.js';
import { createLogSource } from '../../../../history/logs/source.js';
import { transactionsOf } from '../../../../history/transactions/from-history.js';
import { ednToJs } from '../edn/to-js.js';
import { readJepsen } from './read.js';

const edn = (text: string) => readJepsen(createLogSource(Buffer.from(text), 'log.edn'), false, { preloaded: false });
const json = (text: string) => readJepsen(createLogSource(Buffer.from(text), 'log.json'), true);

const APPENDS = `
{:process 0, :type :invoke, :f :txn, :value [[:append :x 1] [:r :y nil]], :index 0, :time 10}
{:process :nemesis, :type :info, :f :start-partition, :value [:isolated {"n1" #{"n2"}}], :index 1, :time 11}
{:process 1, :type :invoke, :f :txn, :value [[:r :x nil] [:append :x 2]], :index 2, :time 12}
{:process 0, :type :ok, :f :txn, :value [[:append :x 1] [:r :y []]], :index 3, :time 13}
{:process 1, :type :info, :f :txn, :value [[:r :x nil] [:append :x 2]], :index 4, :time 14, :error :timeout}
{:process 0, :type :invoke, :f :txn, :value [[:r :x nil] [:r :y nil]], :index 5, :time 15}
{:process 0, :type :ok, :f :txn, :value [[:r :x [1 2]] [:r :y nil]], :index 6, :time 16}
{:process 1, :type :invoke, :f :txn, :value [[:append :y 3]], :index 7, :time 17}
{:process 0, :type :invoke, :f :txn, :value [[:append :y 4]], :index 8, :time 18}
{:process 1, :type :fail, :f :txn, :value nil, :index 9, :time 19}
`;
const APPENDS_EXPECTED = [
  'append',
  'p0 ok 0..2: w :x 1, r :y initial',
  'p1 info 1..3: r :x unknown, w :x 2',
  'p0 ok 4..5: r :x [1,2], r :y initial',
  'p1.2 fail 6..8: w :y 3',
  'p0 info 7..-1: w :y 4',
];

test('reads a list-append log with one map per line', () => {
  const history = edn(APPENDS);
  expect(formatImportedTransactions(history)).toEqual(APPENDS_EXPECTED);
  expect(history.bodyText(5)).toBe(
    '{:process 0, :type :ok, :f :txn, :value [[:r :x [1 2]] [:r :y nil]], :index 6, :time 16}',
  );
  expect(history.body(3)).toEqual({
    index: 4,
    f: 'txn',
    value: [
      ['r', 'x', null],
      ['append', 'x', 2],
    ],
    error: 'timeout',
  });
  expect([...history.time]).toEqual([10, 12, 13, 14, 15, 16, 17, 18, 19]);
});

test.each([
  ['in a vector', `[${APPENDS}]`],
  ['in a list', `(${APPENDS})`],
  [
    'as records',
    `[${APPENDS.replaceAll('\n{', '\n#jepsen.history.Op{').trim().replace(/^\{/, '#jepsen.history.Op{')}]`,
  ],
  ['on one line', APPENDS.replaceAll('\n', ' ')],
  ['with comments', `; a log\n#_ {:process 9 :type :ok} ${APPENDS} ; the end`],
  ['with extra keys', APPENDS.replaceAll(':index', ':op-index 1.5 :node "n1", :clock #inst "2020-01-01" :index')],
])('reads the same operations %s', (_, text) => {
  expect(formatImportedTransactions(edn(text))).toEqual(APPENDS_EXPECTED);
});

test('reads the same operations from a JSON array or from JSON Lines', () => {
  const maps = APPENDS.trim()
    .split('\n')
    .map((line) => ednToJs(line, false));
  const names = APPENDS_EXPECTED.map((line) => line.replaceAll(' :', ' '));
  expect(formatImportedTransactions(json(JSON.stringify(maps)))).toEqual(names);
  expect(formatImportedTransactions(json(JSON.stringify(maps, null, 2)))).toEqual(names);
  const withColons = JSON.stringify(maps).replaceAll(/"(append|r|type|invoke|ok|fail|info|value)"/g, '":$1"');
  expect(formatImportedTransactions(json(withColons))).toEqual(names);
  expect(formatImportedTransactions(json(maps.map((map) => JSON.stringify(map)).join('\n')))).toEqual(names);
});

test('reads register values beyond 2^53 exactly', () => {
  const text = `
{:type :invoke, :f :read, :value [[:r 0 nil] [:r 1 nil]], :process 3}
{:type :invoke, :f :write, :value [[:w 0 9007199254740993]], :process 4}
{:type :ok, :f :read, :value [[:r 0 9007199254740993N] [:r 1 nil]], :process 3}
{:type :ok, :f :write, :value [[:w 0 9007199254740993]], :process 4}`;
  expect(formatImportedTransactions(edn(text))).toEqual([
    'register',
    'p3 ok 0..2: r 0 9007199254740993, r 1 initial',
    'p4 ok 1..3: w 0 9007199254740993',
  ]);
});

test('treats tags as part of keys, values and list elements', () => {
  const lines = (written: string, returned: string, found: string) => [
    `{:process 0 :type :invoke :f :txn :value [[:w ${written}] [:r #k 1 nil]]}`,
    `{:process 0 :type :ok :f :txn :value [[:w ${returned}] [:r #k 1N ${found}]]}`,
  ];
  const midnight = ['#inst "2020-01-01"', '#inst "2020-01-01T00:00:00.000-00:00"'];
  expect(
    formatImportedTransactions(edn(lines(`x ${midnight[0]}`, `x ${midnight[1]}`, '#v {:a #u 1}').join('\n'))),
  ).toEqual(['register', 'p0 ok 0..1: w x #inst "2020-01-01T00:00:00.000Z", r #k 1 #v {:a #u 1}']);
  for (const returned of ['x 1', 'x #y 1', '#x x #x 1']) {
    expect(() => edn(lines('x #x 1', returned, 'nil').join('\n'))).toThrow('log.edn:2:');
  }
  const appended = `{:process 0 :type :invoke :f :txn :value [[:append 1 #a 5] [:append 1 5] [:r 1 nil]]}
{:process 0 :type :ok :f :txn :value [[:append 1 #a 5N] [:append 1 5] [:r 1 [#a 5 5 #b 5]]]}`;
  expect(formatImportedTransactions(edn(appended))).toEqual([
    'append',
    'p0 ok 0..1: w 1 #a 5, w 1 5, r 1 [#a 5,5,#b 5]',
  ]);
});

test('treats a log without :process, :f and :time as one client', () => {
  const text = `
{:index 2 :type :invoke, :value [[:append 255 8] [:r 253 nil]]}
{:index 3 :type :ok,     :value [[:append 255 8] [:r 253 [1 3 4]]]}`;
  expect(formatImportedTransactions(edn(text))).toEqual(['append', 'p ok 0..1: w 255 8, r 253 [1,3,4]']);
});

test('accepts process numbers written as strings', () => {
  const map = (type: string, value: unknown) => JSON.stringify({ process: '12', type, f: 'txn', value });
  expect(formatImportedTransactions(json(`${map('invoke', [['w', 'x', 1]])}\n${map('ok', [['w', 'x', 1]])}`))).toEqual([
    'register',
    'p12 ok 0..1: w x 1',
  ]);
});

test('reads a log without invokes, which has session order but no real-time order', () => {
  const text = `
{:process :nemesis :type :info :f :kill}
{:process 0 :type :ok :f :txn :value [[:append :x 1]]}
{:process 0 :type :info :f :txn :value [[:append :x 2]]}
{:process "n1" :type :info :f :txn :value [[:append :x 3]]}
{:process 1 :type :fail :f :txn :value [[:append :x 4]]}
{:process 0 :type :ok :f :txn :value [[:r :x [1 2 3]]]}`;
  const history = edn(text);
  expect(formatImportedTransactions(history)).toEqual([
    'append',
    'p0 ok 0..1: w :x 1',
    'p0 info 2..3: w :x 2',
    'n1 info 4..5: w :x 3',
    'p1 fail 6..7: w :x 4',
    'p0.2 ok 8..9: r :x [1,2,3]',
  ]);
  expect(transactionsOf(history)).toMatchObject({ hasRealTime: false });
  expect(importWarningsOf(history)[0]).toMatch(/^the log has no :invoke operations, so real-time order is unknown/);
  expect(formatImportedTransactions(edn('{:process 0 :type :ok :f :txn :value [[:w :x 1] [:r :x 1]]}'))).toEqual([
    'register',
    'p0 ok 0..1: w :x 1, r :x 1',
  ]);
});

const invoke = (value: string, process = 0) => `{:process ${process} :type :invoke :f :txn :value ${value}}`;
const ok = (value: string, process = 0) => `{:process ${process} :type :ok :f :txn :value ${value}}`;

test.each([
  [
    'two open operations in one process',
    [invoke('[[:w 1 1]]'), invoke('[[:w 1 2]]')],
    '2:1: process 0 invokes an operation while its operation on line 1 is still open; a process can have only one open operation',
  ],
  [
    'a leading completion in a log that has invokes',
    [ok('[[:w 1 1]]', 7), invoke('[[:w 1 2]]')],
    '1:1: process 7 completes an operation that it never invoked; every completion must follow its :invoke',
  ],
  [
    'a completion without an invoke',
    [invoke('[[:w 1 1]]'), ok('[[:w 1 1]]', 7)],
    '2:1: process 7 completes an operation that it never invoked; every completion must follow its :invoke',
  ],
  [
    'a completion with a different :f',
    [invoke('[[:w 1 1]]'), '{:process 0 :type :ok :f :read :value [[:w 1 1]]}'],
    '2:1: process 0 invoked :txn but completes :read; a completion must have the same :f as its invoke',
  ],
  [
    'a completion with a different micro-operation',
    [invoke('[[:w 1 1]]'), ok('[[:r 1 1]]')],
    '2:39: completion has a different function than its invoke: [:r 1 1]]}; a completion must repeat the micro-operations of its invoke, with the reads filled in',
  ],
  [
    'a completion with a different key',
    [invoke('[[:w 1 1]]'), ok('[[:w 2 1]]')],
    '2:39: completion has a different key than its invoke (1): [:w 2 1]]}; a completion must repeat the micro-operations of its invoke, with the reads filled in',
  ],
  [
    'a completion with a different written value',
    [invoke('[[:w 1 1]]'), ok('[[:w 1 2]]')],
    '2:44: completion writes a different value than its invoke (1):  2]]}; a completion must repeat the micro-operations of its invoke, with the reads filled in',
  ],
  [
    'a completion with fewer micro-operations',
    [invoke('[[:w 1 1] [:w 2 1]]'), ok('[[:w 1 1]]')],
    '2:38: completion has fewer micro-operations than its invoke: [[:w 1 1]]}; a completion must repeat the micro-operations of its invoke, with the reads filled in',
  ],
  [
    'a completion with more micro-operations',
    [invoke('[[:w 1 1]]'), ok('[[:w 1 1] [:w 2 1]]')],
    '2:48: completion has more micro-operations than its invoke: [:w 2 1]]}; a completion must repeat the micro-operations of its invoke, with the reads filled in',
  ],
  [
    'an ok without a value',
    [invoke('[[:w 1 1]]'), ok('nil')],
    '2:1: the :ok of process 0 has no :value; expected the micro-operations, with the results of the reads',
  ],
  [
    'a value written twice',
    [invoke('[[:w 1 1]]'), invoke('[[:w 1 1]]', 1), ok('[[:w 1 1]]', 1)],
    '2:1: value 1 is written to key 1 twice (first on line 1); values must be unique per key, so that each read identifies one write',
  ],
  [
    'a value written twice by one transaction',
    [invoke('[[:append 1 1] [:append 1 1]]')],
    '1:1: value 1 is written to key 1 twice (first on line 1); values must be unique per key, so that each read identifies one write',
  ],
  [
    'a mix of lists and registers',
    [invoke('[[:append 1 1]]'), invoke('[[:w 1 1]]', 1)],
    '2:46: register operation in a log of lists; a log cannot mix lists and registers',
  ],
  [
    'a truncated operation',
    ['[', invoke('[[:append 1 1]]'), '{:process 0 :type :ok :f :txn :val'],
    '3:1: the log ends in the middle of this operation; the file looks truncated, so get a complete copy or delete this operation',
  ],
  [
    'an unclosed vector',
    ['[', invoke('[[:append 1 1]]')],
    '2:58: unexpected end of the log; the file looks truncated, so get a complete copy',
  ],
  [
    'data after the vector',
    [`[${invoke('[[:append 1 1]]')}]`, '17'],
    '2:1: unexpected "17"; expected the end of the log after the list of operations',
  ],
  ['a missing :type', ['{:process 0 :f :txn}'], '1:1: operation has no :type; expected :invoke, :ok, :fail or :info'],
  [
    'an unknown :type',
    ['{:process 0 :type :okay}'],
    '1:19: unexpected ":okay}"; expected one of :invoke, :ok, :fail, :info',
  ],
  [
    'a decreasing :index',
    ['{:index 2 :type :invoke :process 0 :value [[:w 1 1]]}', '{:index 1 :type :ok :process 0 :value [[:w 1 1]]}'],
    '2:1: :index decreases from 2 to 1; operations must be listed in the order in which they happened',
  ],
  [
    'a log with only nemesis operations',
    ['{:process :nemesis :type :info :f :start}'],
    '1:1: the log has no client operations; expected operations from a :process other than the nemesis',
  ],
  [
    'an empty log',
    [''],
    '1:1: the log has no client operations; expected operations from a :process other than the nemesis',
  ],
  [
    'an unsupported workload',
    ['{:process 0 :type :invoke :f :inc :value 5}'],
    '1:42: unsupported workload: a counter with :inc instead of :add; see specs/logs.md for the supported workloads',
  ],
  ['a write of nil', [invoke('[[:w 1 nil]]')], '1:49: unexpected "nil]]}"; expected a non-nil value to write'],
  [
    'a list read that returns a scalar',
    [invoke('[[:append 1 1] [:r 1 nil]]'), ok('[[:append 1 1] [:r 1 5]]')],
    '2:59: unexpected "5]]}"; expected the list that was read, or nil',
  ],
  ['an extra closing bracket', [invoke('[[:append 1 1]]]')], '1:57: unexpected "]}"; expected a key or }'],
])('rejects %s with its location and the reason', (_, lines, message) => {
  expect(() => edn(lines.join('\n'))).toThrow(`log.edn:${message}`);
});

describe('the bank workload', () => {
  const BANK = `
{:type :invoke, :f :transfer, :process 0, :time 1, :index 0, :value {:from 1, :to 0, :amount 5}}
{:type :invoke, :f :read, :process 1, :time 2, :index 1}
{:type :fail, :f :transfer, :process 0, :time 3, :index 2, :value {:from 1, :to 0, :amount 5}, :error :short}
{:type :ok, :f :read, :process 1, :time 4, :index 3, :value {0 97, 1 -3}}
{:type :invoke, :f :read, :process 1, :time 5, :index 4, :value nil}
{:type :info, :f :read, :process 1, :time 6, :index 5}`;

  test.each([
    ['EDN', () => edn(BANK)],
    [
      'JSON',
      () =>
        json(
          JSON.stringify(
            BANK.trim()
              .split('\n')
              .map((line) => ednToJs(line, false)),
          ),
        ),
    ],
    ['EDN with a list of balances', () => edn(BANK.replace('{0 97, 1 -3}', '[97 -3]'))],
  ])('reads %s', (_, read) => {
    const history = read();
    expect(Array.from({ length: history.length }, (_, row) => history.body(row))).toEqual([
      { do: 'transfer', from: 1, to: 0, amount: 5 },
      { do: 'read' },
      { do: 'transfer', from: 1, to: 0, amount: 5, error: 'short' },
      { do: 'read', balances: { 0: 97, 1: -3 } },
      { do: 'read' },
      { do: 'read' },
    ]);
    expect([history.header.config, history.header.checks]).toEqual([
      { negativeBalances: false },
      [
        { name: 'money-conservation', options: {}, named: true },
        { name: 'linearizability', options: { model: 'bank' }, named: true },
      ],
    ]);
  });

  test.each([
    ['{:type :ok, :f :read, :process 1}', '2:1: the :ok of a read has no :value; expected the balances'],
    ['{:type :ok, :f :read, :process 1, :value 5}', '2:42: unexpected "5}"; expected a map of balances'],
    ['{:type :ok, :f :read, :process 1, :value {0 1.5}}', '2:45: unexpected "1.5}}"; expected a balance'],
    [
      '{:type :ok, :f :read, :process 1, :value {0 9007199254740993}}',
      '2:45: unexpected "9007199254740993}}"; expected a balance',
    ],
    ['{:type :invoke, :f :transfer, :process 2}', '2:1: the :value of a transfer is not a map; expected :value {:from'],
  ])('rejects %s with its location and the reason', (line, message) => {
    const text = `{:type :invoke, :f :read, :process 1}\n${line}\n{:type :invoke, :f :transfer, :process 3, :value {:from 1, :to 2, :amount 1}}`;
    expect(() => edn(text)).toThrow(`log.edn:${message}`);
  });
});
