import { formatImportedTransactions } from '../../../../test/support/history/format-transactions.js';
import { createLogSource } from '../../../history/logs/source.js';
import { readPlume } from './plume.js';

const plume = (text: string) => readPlume(createLogSource(Buffer.from(text), 'log.txt'));

test('groups operations by transaction and keeps session order', () => {
  const history = plume(`w(1,5,7,0)
r(2,0,7,0)

 r( 1 , 5 , 8 , 1 )
w(1,6,7,2)
w(2,9,8,1)\r
w(3,4,0,-1)
r(3,4,0,-1)
w(3,5,9,-1)
r(3,4,7,2)`);
  expect(formatImportedTransactions(history)).toEqual([
    'register',
    's7 ok 0..1: w 1 5, r 2 initial',
    's8 ok 2..3: r 1 5, w 2 9',
    's7 ok 4..5: w 1 6, r 3 4',
    's0 fail 6..7: w 3 4',
    's9 fail 8..9: w 3 5',
  ]);
  expect(history.bodyText(3)).toBe('r(1,5,8,1)\nw(2,9,8,1)');
  expect(history.body(5)).toEqual({ operations: 'w(1,6,7,2) r(3,4,7,2)' });
  expect(history.body(4)).toEqual({});
});

test('reads 64-bit keys, values, sessions and transaction IDs exactly', () => {
  const key = '9223372036854775807';
  const value = '18446744073709551615';
  const session = '9007199254740993';
  const t = '9007199254740994';
  const history = plume(
    `w(${key},${value},${session},${t})\nr(${key},18446744073709551614,0,0)\nr(1,0,${session},${t})`,
  );
  expect(formatImportedTransactions(history)).toEqual([
    'register',
    `s${session} ok 0..1: w ${key} ${value}, r 1 initial`,
    `s0 ok 2..3: r ${key} 18446744073709551614`,
  ]);
  expect(history.bodyText(1)).toBe(`w(${key},${value},${session},${t})\nr(1,0,${session},${t})`);
});

test('drops a transaction that only writes the initial zeros', () => {
  expect(formatImportedTransactions(plume('w(1,5,0,0)\nr(2,0,1,1)\nw(1,0,2,2)\nw(2,0,2,2)\n'))).toEqual([
    'register',
    's0 ok 0..1: w 1 5',
    's1 ok 2..3: r 2 initial',
  ]);
});

test.each([
  ['x(1,2,3,4)', '1:1: invalid operation: it does not start with r( or w('],
  ['w(1,2,3,4)\nw(1,2,3)', '2:1: invalid operation: missing comma after the session'],
  ['w(1,2,3,4', '1:1: invalid operation: missing ) after the transaction'],
  ['w(1,2,3,4) w(1,3,3,4)', '1:11: invalid operation: unexpected text after the )'],
  ['w(1,,3,4)', '1:1: invalid operation: the value is not an integer'],
  [`w(1,${'9'.repeat(3000)},3,4)`, '1:1: invalid operation: the value is too long (3000 digits)'],
  [
    'w(1,2,3,4)\nw(2,2,3,4)\nr(1,2,8,4)',
    '3:1: transaction 4 is in session 8 here, but in session 3 on line 2; a transaction belongs',
  ],
  [
    'w(1,2,3,4)\n\nr(1,2,3,5)\nw(1,2,3,6)',
    '4:1: value 2 is written to key 1 twice (first by the transaction on line 1); values must be unique',
  ],
  [
    'w(1,2,3,4)\nw(1,2,0,-1)',
    '2:1: value 2 is written to key 1 twice (first by the transaction on line 1); values must be unique',
  ],
  ['w(1,5,0,0)\nr(1,5,0,1)\nw(1,0,0,2)', '3:1: 0 is written to key 1; 0 is the initial value of every key'],
  ['w(1,2,3,4)\nw(1,0,3,4)', '2:1: 0 is written to key 1; 0 is the initial value of every key'],
  ['', '1:1: the log has no transactions; expected at least one'],
])('rejects %j with its location and the reason', (text, message) => {
  expect(() => plume(text)).toThrow(`log.txt:${message}`);
});
