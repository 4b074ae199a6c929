import { formatImportedTransactions } from '../../../../test/support/history/format-transactions.js';
import { createLogSource } from '../../../history/logs/source.js';
import { readDbcop } from './dbcop.js';

const dbcop = (given: unknown) =>
  readDbcop(
    createLogSource(Buffer.from(typeof given === 'string' ? given : JSON.stringify(given, null, 1)), 'log.json'),
  );

const write = (variable: unknown, version: unknown) => ({ Write: { variable, version } });
const read = (variable: unknown, version: unknown) => ({ Read: { version, variable } });
const SESSIONS = [
  [
    { events: [write(0, 1), read(1, null)], committed: true },
    {
      committed: true,
      events: [
        ['r', 0, 1],
        ['w', 1, 2],
      ],
    },
  ],
  [{ events: [write('x', 7)], committed: false }],
];
const EXPECTED = ['register', 's0 ok 0..1: w 0 1, r 1 initial', 's0 ok 2..3: r 0 1, w 1 2', 's1 fail 4..5: w x 7'];

test('reads sessions at the top level or under "data"', () => {
  expect(formatImportedTransactions(dbcop(SESSIONS))).toEqual(EXPECTED);
  const whole = { params: { id: 0, n_node: 2 }, info: 'generated', data: SESSIONS, end: 'never' };
  expect(formatImportedTransactions(dbcop(whole))).toEqual(EXPECTED);
  expect(dbcop(whole).body(5)).toEqual({ events: [write('x', 7)], committed: false });
});

test('treats failed writes in the legacy format as aborted', () => {
  const event = (write: boolean, variable: number, value: number, success = true) => ({
    write,
    variable,
    value,
    success,
  });
  const sessions = [
    [
      {
        events: [event(true, 0, 1), event(false, 1, 0), event(true, 1, 7, false), event(false, 0, 9, false)],
        success: true,
      },
    ],
    [{ events: [event(true, 2, 9007199254740991)], success: false }],
  ];
  expect(formatImportedTransactions(dbcop({ params: { id: 0 }, info: 'x', data: sessions }))).toEqual([
    'register',
    's0 ok 0..1: w 0 1, r 1 initial',
    's0 fail 2..3: w 1 7',
    's1 fail 4..5: w 2 9007199254740991',
  ]);
});

describe('text format', () => {
  test('reads transactions in brackets and splits sessions at dashes', () => {
    const history = dbcop(`// two sessions
[x:=1 y:=18446744073709551615] [z==? z:=3]!

 [y==18446744073709551615]  // as x wrote it
---
[ÿ:=1 x==1]
--
[ÿ==1]`);
    expect(formatImportedTransactions(history)).toEqual([
      'register',
      's0 ok 0..1: w x 1, w y 18446744073709551615',
      's0 fail 2..3: r z initial, w z 3',
      's0 ok 4..5: r y 18446744073709551615',
      's1 ok 6..7: w "ÿ" 1, r x 1',
      's2 ok 8..9: r "ÿ" 1',
    ]);
    expect(history.body(3)).toEqual({ transaction: '[z==? z:=3]!' });
  });

  test.each([
    ['[x:=1]\n[y=2]', '2:2: unexpected "y=2"; expected transactions such as [x:=1 y==2 z==?]'],
    ['[x:=1]\n[ÿÿ:=1  y:=2x]', '2:9: unexpected "y:=2x"; expected'],
    ['[x:=1] y', '1:8: unexpected "y"; expected'],
    ['[x:=1]\n[y:=2', '2:1: unexpected "[y:=2"; expected'],
    ['[x:=1]\n[x:=1]', '2:2: value 1 is written to key x twice (first by the transaction on line 1)'],
    ['// nothing', '1:1: the log has no transactions'],
  ])('rejects %j with its location and the reason', (text, message) => {
    expect(() => dbcop(text)).toThrow(`log.json:${message}`);
  });
});

test('treats version 0 as the initial value if no transaction writes it', () => {
  const session = [
    {
      events: [
        ['r', 1, 0],
        ['r', 2, 0],
        ['w', 1, 5],
      ],
      committed: true,
    },
  ];
  const other = [{ events: [['w', 2, 0]], committed: true }];
  expect(formatImportedTransactions(dbcop([session, other]))).toEqual([
    'register',
    's0 ok 0..1: r 1 initial, r 2 0, w 1 5',
    's1 ok 2..3: w 2 0',
  ]);
  // The text format behaves the same way.
  expect(formatImportedTransactions(dbcop('[x==0 y==0 x:=5]\n---\n[y:=0]!'))).toEqual([
    'register',
    's0 ok 0..1: r x initial, r y 0, w x 5',
    's1 fail 2..3: w y 0',
  ]);
});

test.each([
  ['{"params":{}}', '1:14: the log has no "data" key; expected the list of sessions under "data"'],
  ['[[{"events":[]}]]', '1:3: transaction has no "committed" key; expected {"events": [...], "committed": true}'],
  ['[[{"committed":true}]]', '1:3: transaction has no "events" key; expected {"events": [...], "committed": true}'],
  ['[[{"events":[],"committed":1}]]', '1:28: "committed" is 1; expected true or false'],
  ['[[\n{"events":[{"Cas":{"variable":1,"version":1}}],"committed":true}]]', '2:12: invalid event; expected {"Write"'],
  ['[[{"events":[["w",1,null]],"committed":true}]]', '1:14: invalid event; expected {"Write"'],
  ['[[{"events":[["w",1,2,3]],"committed":true}]]', '1:23: unexpected "3]],\\"committed\\":true}]]"; expected ]'],
  [
    '[[{"events":[["w",1,2]],"committed":true}],\n[{"events":[["w",1,2]],"committed":false}]]',
    '2:13: value 2 is written to key 1 twice (first by the transaction on line 1); values must be unique',
  ],
  ['[[{"events":[["w",1,2]],"committed":true}]', '1:43: unexpected end of the log'],
  ['[[{"events":[["w",1,2]],"committed":true}]] 5', '1:45: unexpected "5"; expected the end of the log'],
  ['[[],[]]', '1:1: the log has no transactions; expected at least one'],
])('rejects %j with its location and the reason', (text, message) => {
  expect(() => dbcop(text)).toThrow(`log.json:${message}`);
});
