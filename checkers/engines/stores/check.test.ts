import { join } from 'node:path';
import { PACKAGE_ROOT } from '../../../src/support/package-root.js';
import { formatWholeVerdict } from '../../../test/support/checkers/format-verdict.js';
import {
  checkClientGuarantees,
  historyOfStoreCalls,
  parseStoreCalls,
} from '../../../test/support/checkers/store-histories.js';
import { expectGolden } from '../../../test/support/golden.js';

/**
 * Each history has five verdicts: read-your-writes, monotonic-reads, monotonic-writes, writes-follow-reads and causal-order.
 * `.` is a pass, `F` a failure, `-` nothing to check, and `?` unknown for another reason.
 */
const HISTORIES: Readonly<Record<string, readonly [verdicts: string, calls: string]>> = {
  'pass-own-write': ['.---.', 'c1 put x 7; c1@n2 get x 7'],
  'pass-concurrent-write-wins': ['.---.', 'c2 put x 1; c1 put x 2; c1 get x 1'],
  'pass-replicas-order-writes-differently': [
    '-.--.',
    'c1 put x 1; c2 put x 2; c3 get x 1; c3 get x 2; c4 get x 2; c4 get x 1',
  ],
  'pass-others-lag': ['-..-.', 'c1 put x 1; c1 put x 2; c2 get x null; c2 get x 1; c2 get x 2'],
  'pass-chain': ['---..', 'c1 put x 1; c2 get x 1; c2 put y 1; c3 get y 1; c3 get x 1'],
  'pass-unknown-write-not-required': [
    '...-.',
    'c1 put x 1; c1 put? x 2; c1 get x 1; c2 put y 1; c2 get y 1; c2 get y 1',
  ],
  'pass-failed-write-not-required': ['.---.', 'c1 put x 1; c1 put! x 2; c1 get x 1'],
  'pass-repeated-value': ['.-.-.', 'c2 put x 1; c1 put x 1; c1 put x 2; c1 get x 1'],
  'pass-deleted-by-another': ['.---.', 'c2 delete x; c1 put x 1; c1 get x null'],
  'pass-array-in-register': ['.-.-.', 'c1 put x [1,2]; c1 put x [3]; c1 get x [3]'],
  'pass-set': ['...-.', 'c2 add s 9; c1 add s 1; c1 add s 2; c1 get s [2,1]; c1 get s [1,2,9]'],
  'pass-set-cleared': ['.-.-.', 'c1 add s 1; c1 delete s; c1 add s 2; c1 get s [2]'],
  'pass-string-replaced': ['.-.-.', 'c1 append x "a"; c1 put x "b"; c1 append x "c"; c1 get x "bc"'],
  'pass-concurrent-appends': ['-.--.', 'c1 append x 1; c2 append x 2; c3 get x [2,1]; c3 get x [1,2]'],
  'fail-own-write-missing': ['F---F', 'c1 put x 7; c1@n2 get x null'],
  'fail-own-write-overwritten': ['F-.-F', 'c1 put x 1; c1 put x 2; c1 get x 1'],
  'fail-own-delete-missing': ['F-.-F', 'c1 put x 1; c1 delete x; c1 get x 1'],
  'fail-own-cas-missing': ['F.-.F', 'c2 put x 1; c1 cas x 1 2; c1 get x 1'],
  'fail-own-write-in-transaction': ['F---F', 'c1 txn [["w","x",1],["r","x",null]]'],
  'fail-start-value-after-write': ['F---F', 'c1 put x 7; c1 get x 0'],
  'unknown-only-deletes': ['-----', 'c1 put y 1; c1 delete x; c1 get x null; c1 get x null'],
  'pass-returned-to-a-repeated-value': [
    '-.--.',
    'c1 put x 1; c2 put x 2; c3 put x 1; c4 get x 1; c4 get x 2; c4 get x 1',
  ],
  'fail-returned-to-a-value': ['-F--.', 'c1 put x 1; c2 put x 2; c3 get x 1; c3 get x 2; c3 get x 1'],
  'fail-went-back': ['-F--F', 'c1 put x 1; c2 get x 1; c2@n2 get x null'],
  'fail-went-back-from-unknown-write': ['-F--F', 'c1 put? x 1; c2 get x 1; c2 get x null'],
  'fail-writes-reordered': ['-FF-F', 'c1 put x 1; c1 put x 2; c2 get x 2; c2 get x 1'],
  'fail-earlier-write-missing': ['--F-F', 'c1 put x 1; c1 put y 1; c2 get y 1; c2 get x null'],
  'fail-earlier-write-missing-at-other-node': ['--.-F', 'c1 put x 1; c1 put y 1; c2 get y 1; c2@n2 get x null'],
  'fail-observed-write-missing': ['---FF', 'c1 put x 1; c2 get x 1; c2 put y 1; c3 get y 1; c3 get x null'],
  'fail-observed-write-applied-later': ['-F-FF', 'c1 put x 1; c2 get x 1; c2 put x 2; c3 get x 2; c3 get x 1'],
  'fail-long-chain': ['---.F', 'c1 put x 1; c2 get x 1; c2 put y 1; c3 get y 1; c3 put z 1; c4 get z 1; c4 get x null'],
  'fail-fractured-transaction': ['--.-F', 'c1 txn [["w","x",1],["w","y",1]]; c2 txn [["r","x",null],["r","y",1]]'],
  'fail-every-repeated-value-is-stale': ['F-.-F', 'c1 put x 1; c1 put x 1; c1 put x 2; c1 get x 1'],
  'fail-own-element-missing': ['F---F', 'c2 add s 9; c1 add s 1; c1 get s [9]'],
  'fail-element-disappears': ['-F--F', 'c1 add s 1; c2 get s [1]; c2 get s []'],
  'fail-set-has-gap': ['--F-F', 'c1 add s 1; c1 add s 2; c2 get s [2]'],
  'fail-set-lacks-observed-element': ['---FF', 'c1 add s 1; c2 get s [1]; c2 add s 2; c3 get s [2]'],
  'fail-list-reordered': ['--F-F', 'c1 append x 1; c1 append x 2; c2 get x [2,1]'],
  'fail-append-missing-after-put': ['F-.-F', 'c1 put x "a"; c1 append x "b"; c1 get x "a"'],
  'fail-unwritten-value': ['.---F', 'c2 get y 5; c1 put x 1; c1 get x 1'],
  'fail-value-of-failed-write': ['----F', 'c1 put! x 1; c2 get x 1'],
  'fail-cycle': ['---?F', 'c1 txn& [["r","x",1],["w","y",1]]; c2 txn [["r","y",1],["w","x",1]]'],
  'unknown-string-splits-twice': ['?---?', 'c1 append x "1"; c1 append x "11"; c1 get x "111"'],
  'unknown-element-deleted': ['?????', 'c1 add s 1; c1 add s 2; c1 delete s 2; c1 get s [1]'],
  'unknown-update': ['?????', 'c1 put x 7; c1 expire x; c1 get x null'],
};

const checkCalls = (calls: string) => checkClientGuarantees(historyOfStoreCalls(parseStoreCalls(calls)));

test.each(Object.keys(HISTORIES))('%s', (name) => {
  const [expected, calls] = HISTORIES[name];
  const symbols = checkCalls(calls).map(({ verdict, reason }) =>
    reason === 'vacuous' ? '-' : { pass: '.', fail: 'F', unknown: '?' }[verdict],
  );
  expect(symbols.join('')).toBe(expected);
});

test.each([
  ['c2 put x 1; c1 put x 2; c1 get x 1', ['read-your-writes', 'causal-order'], 'had made the later write put(x, 2)'],
  ['c1 put x 1; c2 put x 2; c3 get x 2; c3 get x 1', ['monotonic-reads', 'causal-order'], 'had read the later write'],
  ['c2 put& x 1; c1 put x 2; c1 get x 1', [], ''],
  ['c2 put? x 1; c1 put x 2; c1 get x 1', [], ''],
  ['c2 put x 1; c1 put x 2; c3 get x 1; c3 get x 2', [], ''],
])('a pass has a note if only real time shows a stale read: %s', (calls, noted, text) => {
  const verdicts = checkCalls(calls).filter(({ coverage }) => coverage.warnings.length > 0);
  expect(verdicts.map(({ checker, verdict, coverage }) => [checker, verdict, ...coverage.warnings])).toEqual(
    noted.map((checker) => [checker, 'pass', expect.stringContaining(text)]),
  );
});

test.each([
  ['unknown', [{ id: 1 }, { id: 2 }, { id: 1 }]],
  ['fail', [{ id: 1 }, { id: 1 }, { id: 1 }]],
  ['fail', [{ quorum: 1 }, { quorum: 2 }, { quorum: 3 }]],
])(
  'two writes and a read of the first have the verdict %s with the arguments %j',
  (expected, [first, second, read]) => {
    const history = historyOfStoreCalls([
      { client: 'c1', request: { do: 'put', value: 1, ...first } },
      { client: 'c1', request: { do: 'put', value: 2, ...second } },
      { client: 'c1', request: { do: 'get', ...read }, result: { value: 1 } },
    ]);
    expect(checkClientGuarantees(history)[0].verdict).toBe(expected);
  },
);

test('an argument that may be the key does not hide a stale read with the same value of it', () => {
  const history = historyOfStoreCalls([
    { client: 'c1', request: { do: 'put', id: 1, value: 1 } },
    { client: 'c1', request: { do: 'get', id: 2 }, result: { value: null } },
    { client: 'c2', request: { do: 'put', id: 3, value: 2 } },
    { client: 'c2', request: { do: 'get', id: 3 }, result: { value: null } },
  ]);
  const [{ violations }] = checkClientGuarantees(history);
  expect(violations.map(({ summary }) => summary)).toEqual([expect.stringMatching(/^c2's get/)]);
});

test.each([
  ['unknown', 'x', { ok: false }],
  ['unknown', 'x', { ok: false, status: 404 }],
  ['pass', 'x', { ok: false, status: 429 }],
  ['pass', 'y', { ok: false }],
])('after a write of x, the verdict is %s if a read of %s returns %j', (expected, key, result) => {
  const calls = [...parseStoreCalls('c1 put x 7; c1 get x 7'), { client: 'c1', request: { do: 'get', key }, result }];
  expect(checkClientGuarantees(historyOfStoreCalls(calls))[0].verdict).toBe(expected);
});

test('a violation names the write, the read and the chain between them', () => {
  const texts = Object.entries(HISTORIES).flatMap(([name, [, calls]]) =>
    checkCalls(calls)
      .filter(({ verdict, reason }) => verdict !== 'pass' && reason !== 'vacuous')
      .map((verdict) => `${name}: ${verdict.checker}\n${formatWholeVerdict(verdict)}`),
  );
  expectGolden(join(PACKAGE_ROOT, 'checkers/engines/stores/testdata/golden.txt'), texts.join('\n'));
});

test.each([
  ['pass', 'c1 put x 1; c2 put x 2'],
  ['fail', 'c1 put x 1; c2 get x 1; c2 put x 2'],
])('a read long after two adjacent writes has the verdict %s', (verdict, writes) => {
  const pause = 'c4 get y null; '.repeat(60);
  expect(checkCalls(`${writes}; ${pause}c3 get x 2; c3 get x 1`).at(-1)!.verdict).toBe(verdict);
});
