import { type HandWrittenEvent, historyFromEvents, minimalHeader } from '../io/hand-written.js';
import { transactionsOf } from './from-history.js';
import { INITIAL_VERSION, type Transactions, UNKNOWN_VERSION } from './model.js';

/** Formats each transaction as one line, such as "0 ok 0..1: w x 1, r y initial". */
function formatLog(log: Transactions): string[] {
  const value = (version: number) =>
    version === INITIAL_VERSION ? 'initial' : version === UNKNOWN_VERSION ? 'unknown' : log.valueName(version);
  return Array.from({ length: log.count }, (_, t) => {
    const operations: string[] = [];
    for (let op = log.first[t]!; op < log.first[t + 1]!; op++) {
      const isWrite = log.micro[op] === 1;
      const key = log.keyName(log.key[op]!);
      const list = log.list && !isWrite ? [...log.lists!.subarray(log.list[op]!, log.list[op + 1]!)].map(value) : [];
      const before = log.replaced && isWrite ? ` replaces ${value(log.replaced[op]!)}` : '';
      operations.push(
        `${isWrite ? 'w' : 'r'} ${key} ${list.length > 0 ? `[${list}]` : value(log.version[op]!)}${before}`,
      );
    }
    const ends = `${log.invoked[t]}..${log.completed[t]}`;
    return `${log.session[t]} ${['ok', 'fail', 'info'][log.outcome[t]!]} ${ends}: ${operations.join(', ')}`;
  });
}

type Line = [client: string, kind: 'invoke' | 'ok' | 'fail' | 'info', body?: unknown, tx?: string];

function history(lines: readonly Line[], spec = {}) {
  const events = lines.map(
    ([node, k, body, tx]): HandWrittenEvent => ({
      v: 'client',
      k,
      node,
      ...(tx !== undefined && { tx }),
      ...(body !== undefined && { body: typeof body === 'string' ? body : JSON.stringify(body) }),
    }),
  );
  return historyFromEvents({ spec: { ...minimalHeader().spec, ...spec } }, events);
}

function read(lines: readonly Line[], spec = {}): string[] {
  const transactions = transactionsOf(history(lines, spec));
  if ('unsupported' in transactions) throw new Error(transactions.unsupported);
  return [transactions.model, ...formatLog(transactions)];
}

const txn = (...ops: unknown[]) => ({ do: 'txn', ops });
const ops = (...list: unknown[]) => ({ ops: list });

test('takes list-append results from the ok, and from the invoke for other outcomes', () => {
  expect(
    read([
      ['c1', 'invoke', txn(['append', 'x', 1], ['r', 'y', null])],
      ['c2', 'invoke', txn(['append', 'y', 2], ['r', 'x', null])],
      ['c1', 'ok', ops(['append', 'x', 1], ['r', 'y', []])],
      ['c2', 'info', undefined],
      ['c1', 'invoke', txn(['r', 'x', null], ['r', 'y', null])],
      ['c1', 'ok', ops(['r', 'x', [1, 7]], ['r', 'y', null])],
      ['c2', 'invoke', txn(['append', 'x', 3])],
      ['c1', 'invoke', txn(['append', 'x', 4])],
      ['c1', 'fail', undefined],
    ]),
  ).toEqual([
    'append',
    '0 ok 0..2: w x 1, r y initial',
    '1 info 1..3: w y 2, r x unknown',
    '0 ok 4..5: r x [1,7], r y initial',
    '0 fail 7..8: w x 4',
    '2 info 6..-1: w x 3',
  ]);
});

test('detects the register and versioned models', () => {
  expect(
    read([
      ['c1', 'invoke', txn(['r', 1, null], ['w', 1, 'a'])],
      ['c1', 'ok', ops(['r', 1, null], ['w', 1, 'a'])],
      ['c1', 'invoke', txn(['r', 1, null])],
      ['c1', 'ok', ops(['r', 1, 'a'])],
    ]),
  ).toEqual(['register', '0 ok 0..1: r 1 initial, w 1 a', '0 ok 2..3: r 1 a']);
  expect(
    read([
      ['c1', 'invoke', txn(['r', 'x', null])],
      ['c1', 'ok', ops(['r', 'x', 0])],
      ['c1', 'invoke', txn(['w', 'x', 5])],
      ['c1', 'ok', ops(['w', 'x', 1, 0])],
      ['c1', 'invoke', txn(['w', 'x', 6])],
      ['c1', 'info'],
      ['c1', 'invoke', txn(['w', 'x', 7])],
      ['c1', 'ok', ops(['w', 'x', 3, 2])],
    ]),
  ).toEqual([
    'versioned',
    '0 ok 0..1: r x initial',
    '0 ok 2..3: w x 1 replaces initial',
    '0 info 4..5: w x 2 replaces unknown',
    '1 ok 6..7: w x 3 replaces 2',
  ]);
});

describe('without an acknowledged write, reads may return values or versions', () => {
  const withRead = (
    value: unknown,
    earlierLines: Line[] = [
      ['c1', 'invoke', txn(['w', 'x', 1])],
      ['c1', 'info'],
    ],
  ): Line[] => [
    ...earlierLines,
    ['c2', 'invoke', txn(['r', 'x', null], ['r', 'y', null])],
    ['c2', 'ok', ops(['r', 'x', value], ['r', 'y', null])],
  ];

  test('treats 0 as the initial value unless a transaction tried to write it', () => {
    expect(read(withRead(0))).toEqual(['register', '0 info 0..1: w x 1', '1 ok 2..3: r x initial, r y initial']);
    expect(read(withRead(0, []))).toEqual(['register', '0 ok 0..1: r x initial, r y initial']);
    expect(read(withRead(0, [['c1', 'invoke', txn(['w', 'x', 0])]]))[1]).toBe('0 ok 1..2: r x 0, r y initial');
  });

  test('reports an unwritten number as ambiguous', () => {
    expect(read(withRead(1))[2]).toBe('1 ok 2..3: r x 1, r y initial');
    expect(read(withRead('a'))[2]).toBe('1 ok 2..3: r x a, r y initial');
    expect(transactionsOf(history(withRead(2)))).toEqual({
      unsupported: 'no write was acknowledged, so the log does not show whether reads return values or versions',
    });
  });
});

test('handles whitespace, escapes, extra fields and large numbers in the JSON', () => {
  const spaced = '{ "n": {"ops": [[]]}, "do" : "txn", "ops" : [ [ "append" , "\\u0078" , -9007199254740993 ] ] }';
  expect(
    read([
      ['c1', 'invoke', spaced],
      ['c1', 'ok', '{"note":"]}\\"","ops":[["append","x",-9007199254740993,{"more":[1]}]]}'],
      ['c1', 'invoke', txn(['r', 'x', null], ['r', true, null])],
      ['c1', 'ok', '{"ops":[["r","x",[-9007199254740993,1.50,9007199254740993.0,-3,"a\\"b"]],["r",true,[]]]}'],
    ]),
  ).toEqual([
    'append',
    '0 ok 0..1: w x -9007199254740993',
    '0 ok 2..3: r x [-9007199254740993,1.5,9007199254740993,-3,"a\\"b"], r true initial',
  ]);
});

test.each<[string, Line[], string]>([
  [
    'a value written twice',
    [
      ['c1', 'invoke', txn(['append', 'x', 1])],
      ['c1', 'fail'],
      ['c1', 'invoke', txn(['append', 'x', 1])],
    ],
    'value 1 is written to key x twice (events 0 and 2), so a read cannot identify its write',
  ],
  [
    'a mix of two models',
    [
      ['c1', 'invoke', txn(['append', 'x', 1], ['w', 'x', 2])],
      ['c1', 'fail'],
    ],
    'a "w" micro-operation is not allowed in a log of append transactions (event 0)',
  ],
  [
    'a register read that returns an object',
    [
      ['c1', 'invoke', txn(['w', 'x', 1], ['r', 'x', null])],
      ['c1', 'ok', ops(['w', 'x', 1], ['r', 'x', { a: 1 }])],
    ],
    'a value is not a string, number or boolean (event 1)',
  ],
  [
    'an unknown micro-operation',
    [['c1', 'invoke', txn(['cas', 'x', 1, 2])]],
    'a micro-operation must start with "append", "r" or "w" (event 0)',
  ],
])('reports %s as unsupported', (_, lines, unsupported) => {
  expect(transactionsOf(history(lines))).toEqual({ unsupported });
});

describe('banks with the chain observation model', () => {
  const leg = (account: string, previous: number, version: number) => ({ account, previous, version, balance: 7 });
  const transfer = (from: string, to: string, tx: string) => ({ do: 'transfer', at: from, to, amount: 1, tx });

  test('converts transfers, reads, refusals, final reads and incomplete operations', () => {
    expect(
      read([
        ['c1', 'invoke', transfer('a', 'b', 'c1-1'), 'c1-1'],
        ['c1', 'ok', { result: 'applied', tx: 'c1-1', legs: [leg('a', 0, 1), leg('b', 0, 1)] }],
        ['c1', 'invoke', { do: 'balance', at: 'a' }],
        ['c1', 'ok', { result: 'read', account: 'a', version: 1, balance: 7 }],
        ['c2', 'invoke', transfer('a', 'c', 'c2-1'), 'c2-1'],
        ['c2', 'ok', { result: 'refused', account: 'a', version: 0, balance: 7 }],
        ['c1', 'invoke', { ...transfer('n1', 'c', 'c1-2'), from: 'b' }, 'c1-2'],
        ['c1', 'fail'],
        ['c1', 'invoke', transfer('a', 'b', 'c1-3'), 'c1-3'],
        ['harness', 'invoke', { do: 'dump', at: 'n1' }],
        [
          'harness',
          'ok',
          {
            accounts: [
              { account: 'a', version: 1, balance: 3 },
              { account: 'b', version: 2, balance: 1 },
            ],
            more: false,
          },
        ],
      ]),
    ).toEqual([
      'versioned',
      '0 ok 0..1: r a initial, w a 1 replaces initial, r b initial, w b 1 replaces initial',
      '0 ok 2..3: r a 1',
      '1 ok 4..5: r a initial',
      '0 fail 6..7: r b unknown, w b unknown replaces unknown, r c unknown, w c unknown replaces unknown',
      '2 ok 9..10: r a 1, r b 2',
      '0 info 8..-1: r a unknown, w a unknown replaces unknown, r b unknown, w b 2 replaces unknown',
    ]);
  });

  test('handles any key order and skips malformed entries in a result', () => {
    const result = (text: string) =>
      read([
        ['c1', 'invoke', { do: 'balance', at: 'a' }],
        ['c1', 'ok', text],
      ])[1];
    expect(
      [
        '{ "more" : {"account":"z","version":9}, "version" : 3 , "account" : "a" }',
        '{"legs":[{"version":0,"x":[1,"]"],"previous":0,"account":"a"},7,null],"account":"b","version":1}',
        '{"accounts":[],"account":"b","version":1}',
        '{"account":{"a":1},"version":2}',
        '{"account":"a","version":null}',
        '{"account":"a","version":1.5}',
        '{}',
      ].map(result),
    ).toEqual([
      '0 ok 0..1: r a 3',
      '0 ok 0..1: r a initial, w a 0 replaces initial',
      ...new Array(5).fill('0 ok 0..1: '),
    ]);
  });

  test('merges the retries of a transfer into one transaction', () => {
    const applied = { result: 'applied', tx: 'c1-1', legs: [leg('a', 0, 1)] };
    expect(
      read([
        ['c1', 'invoke', transfer('a', 'b', 'c1-1'), 'c1-1'],
        ['c1', 'info'],
        ['c1', 'invoke', transfer('a', 'b', 'c1-1'), 'c1-1'],
        ['c1', 'ok', applied],
        ['c1', 'invoke', transfer('a', 'b', 'c1-1'), 'c1-1'],
        ['c1', 'ok', applied],
      ]),
    ).toEqual(['versioned', '0 ok 0..3: r a initial, w a 1 replaces initial']);
  });

  test.each([
    [{ observation: 'balance-only' }, 'test does not report account versions (its observation model is balance-only)'],
    [
      { transit: { message: 'MONEY', debit: 'debit', credit: 'credit' } },
      'test moves money in messages, so accounts change outside of client operations',
    ],
  ])('reports a spec with %j as unsupported', (spec, unsupported) => {
    expect(transactionsOf(history([['c1', 'invoke', { do: 'balance', at: 'a' }]], spec))).toEqual({ unsupported });
  });
});
