import { formatImportedTransactions } from '../../../../test/support/history/format-transactions.js';
import { createLogSource } from '../../../history/logs/source.js';
import { readAwdit } from './awdit.js';

const awdit = (text: string) => readAwdit(createLogSource(Buffer.from(text), 'log.txt'));

test('splits transactions at dashes and sessions at equals signs', () => {
  const history = awdit(`w 1 5
 r 2 0
---
r 1  5\r

=====
---
w 2 7
w 3 0
-
r 3 0
r 1 0`);
  expect(formatImportedTransactions(history)).toEqual([
    'register',
    's0 ok 0..1: w 1 5, r 2 initial',
    's0 ok 2..3: r 1 5',
    's1 ok 4..5: w 2 7, w 3 0',
    's1 ok 6..7: r 3 0, r 1 initial',
  ]);
  expect([history.body(1), history.body(7)]).toEqual([{ operations: 'w 1 5, r 2 0' }, { operations: 'r 3 0, r 1 0' }]);
});

test('reads 64-bit integers exactly', () => {
  const big = '18446744073709551615';
  expect(formatImportedTransactions(awdit(`w ${big} ${big}\n=\nr ${big} 18446744073709551614\nr ${big} 0`))).toEqual([
    'register',
    `s0 ok 0..1: w ${big} ${big}`,
    `s1 ok 2..3: r ${big} 18446744073709551614, r ${big} initial`,
  ]);
});

test('also accepts the Plume format', () => {
  expect(formatImportedTransactions(awdit('\nw(1,5,0,0)\nr(1,5,1,1)'))).toEqual([
    'register',
    's0 ok 0..1: w 1 5',
    's1 ok 2..3: r 1 5',
  ]);
});

test.each([
  ['w 1 5\nx 1 5', '2:1: invalid operation "x 1 5"; expected "r key value" or "w key value"'],
  ['w 1', '1:1: invalid operation "w 1"'],
  [`w 1 ${'9'.repeat(3000)}`, `1:1: invalid operation "w 1 ${'9'.repeat(26)}"`],
  [
    'w 1 5\n-\n\nw 1 5',
    '4:1: value 5 is written to key 1 twice (first by the transaction on line 1); values must be unique',
  ],
  ['-\n=\n', '1:1: the log has no transactions; expected at least one'],
])('rejects %j with its location and the reason', (text, message) => {
  expect(() => awdit(text)).toThrow(`log.txt:${message}`);
});
