import type { EventLine } from '../../../src/history/event.js';
import { historyFromEvents, minimalHeader } from '../../../src/history/io/hand-written.js';
import { explainTestHistory } from '../../../test/support/checkers/explanations.js';
import type { Checker } from '../../base/checker.js';
import { monotonicWrites } from '../../more/monotonic-writes/checker.js';
import { readYourWrites } from '../../read-your-writes/checker.js';
import { runChecker } from '../../verdict/run-checker.js';

/** One successful operation: its client, the node it went to, its arguments and its result. */
type Exchange = [client: string, at: string, args: object, result: object];

const write = (client: string, at: string, seq: number, seen = {}): Exchange => [
  client,
  at,
  { do: 'deposit', amount: 1, tx: `${client}-${at}-${seq}` },
  { result: 'applied', write: [at, seq], seen: { ...seen, [at]: seq } },
];
const read = (client: string, at: string, seen: object): Exchange => [
  client,
  at,
  { do: 'query' },
  { result: 'read', seen },
];

function verdictFor(exchanges: readonly Exchange[], checker: Checker = readYourWrites, header = {}) {
  const spec = { ...minimalHeader().spec, observation: 'set' as const, writeSets: { apply: 'apply' } };
  const lines = exchanges.flatMap(([node, at, args, result]): EventLine[] => [
    { v: 'client', k: 'invoke', node, body: JSON.stringify({ ...args, at }) },
    { v: 'client', k: 'ok', node, body: JSON.stringify(result) },
  ]);
  const clients = [...new Set(exchanges.map(([client]) => client))];
  return runChecker(
    checker,
    historyFromEvents({ spec, accounts: { bank: 100 }, nodes: ['n1', 'n2'], clients, ...header }, lines),
  );
}

test('counts the compared operations, and warns if no session switched nodes', () => {
  const staying = [write('c1', 'n1', 1), read('c1', 'n1', { n1: 1 }), read('c2', 'n2', {})];
  const stayed = verdictFor(staying).coverage;
  expect(stayed.counts).toEqual({ pairs: 1, moved: 0, sessions: 2, violations: 0 });
  expect(stayed.warnings).toEqual(['no session switched nodes between the operations that were compared']);
  const moved = verdictFor([...staying, read('c1', 'n2', { n1: 1 })]).coverage;
  expect(moved.counts).toEqual({ pairs: 2, moved: 1, sessions: 2, violations: 0 });
  expect(moved.warnings).toEqual([]);
  expect(verdictFor([read('c1', 'n1', {})]).coverage.warnings).toEqual([]);
});

test('reports a missing write once per session, and counts violations beyond the listed ones', () => {
  const clients = Array.from({ length: 25 }, (_, k) => `c${k + 1}`);
  const { coverage, violations } = verdictFor(
    clients.flatMap((client, k) => [write(client, 'n1', k + 1), read(client, 'n2', {}), read(client, 'n2', {})]),
  );
  expect(coverage.counts.violations).toBe(25);
  expect(violations).toHaveLength(20);
});

test('gives an unknown verdict when the search budget runs out', () => {
  const lagging = (reads: number) => [
    write('c1', 'n2', 3),
    write('c1', 'n1', 1, { n2: 3 }),
    ...Array.from({ length: 2500 }, (_, k) => write('c2', 'n1', k + 2, { n2: 3 })),
    ...Array.from({ length: reads }, (): Exchange => {
      return ['c3', 'n1', { do: 'query' }, { result: 'read', seen: { n1: 2501 }, also: [['n2', 3]] }];
    }),
  ];
  expect(verdictFor(lagging(1), monotonicWrites).verdict).toBe('pass');
  expect(verdictFor(lagging(2500), monotonicWrites)).toMatchObject({ verdict: 'unknown', reason: 'budget' });
});

test.each<[string, string[]]>([
  [
    'read-your-writes/fail-stale-refusal',
    [
      "n2 refused c3's withdrawal c3-2 (amount 420) based on balance 400. The write set in the reply lacks n1:1, c3's own deposit c3-1 (amount 50), which n1 had acknowledged.",
      "  n1 acknowledges c3's deposit c3-1 (amount 50): 1",
      '  n2 refuses withdrawal c3-2 (amount 420): 3',
    ],
  ],
  [
    'read-your-writes/fail-stale-refusal-balance-only-no-balance',
    [
      "n2 refused c1's withdrawal c1-2 (amount 450). c1's own earlier writes leave enough money for it.",
      '  c1 completes its latest write, deposit c1-1 (amount 50): 1',
      '  n2 refuses withdrawal c1-2 (amount 450): 3',
    ],
  ],
  [
    'read-your-writes/fail-stale-read-balance-only-nothing-fits',
    [
      "c1 read balance 0 at n3. That is not the balance after all of c1's own writes.",
      '  c1 completes its latest write, deposit c1-1 (amount 50): 1',
      '  n3 returns balance 0: 3',
    ],
  ],
  [
    'monotonic-reads/fail-went-back-version',
    [
      'c2 observed balance 14 for account b (version 1) at n1, and later balance 10 for account b (version 0) at n2. The later state is missing transfer c1-1 (amount 4, to account b), which the earlier one contained.',
      '  transfer c1-1 (amount 4, to account b) is applied: 1',
      '  c2 observes balance 14 for account b (version 1) at n1, which contains transfer c1-1 (amount 4, to account b): 3',
      '  c2 observes balance 10 for account b (version 0) at n2, which does not contain transfer c1-1 (amount 4, to account b): 5',
    ],
  ],
  [
    'monotonic-reads/fail-went-back-info-shown',
    [
      'c2 observed balance 450 at n1, and later balance 400 at n2. The later state is missing write n1:1, which the earlier one contained.',
      '  c2 observes balance 450 at n1, which contains write n1:1: 3',
      '  c2 observes balance 400 at n2, which does not contain write n1:1: 5',
    ],
  ],
  [
    'monotonic-writes/fail-elsewhere-at-the-end',
    [
      "n3's final state contains c1's deposit c1-2 (amount 7), but is missing c1's earlier deposit c1-1 (amount 50) from n1.",
      "  n1 acknowledges c1's deposit c1-1 (amount 50): 1",
      "  n1 applies c1's deposit c1-2 (amount 7): 3",
      "  n3's final state contains only the later write: 5",
    ],
  ],
  [
    'monotonic-writes/fail-order-version-alone',
    [
      "n2 applied c1's deposit c1-2 (amount 1) to a state that was missing c1's earlier deposit c1-1 (amount 5) from n1.",
      "  n1 acknowledges c1's deposit c1-1 (amount 5): 1",
      "  n2 applies c1's deposit c1-2 (amount 1) without the earlier write: 3",
    ],
  ],
  [
    'writes-follow-reads/fail-elsewhere-single-write',
    [
      "the state that c3 observed at n3 (balance 451) contains c2's deposit c2-1 (amount 1), but is missing deposit c1-2 (amount 7) from n1, which c2 had observed before writing.",
      '  n1 applies deposit c1-2 (amount 7): 3',
      '  c2 observes deposit c1-2 (amount 7): 5',
      "  n2 applies c2's deposit c2-1 (amount 1): 7",
      '  the state that c3 observed at n3 (balance 451) contains only the later write: 9',
    ],
  ],
])('explains the violation in %s step by step', (name, explanation) => {
  expect(explainTestHistory(name)).toEqual(explanation);
});

test.each([
  ['after', 2, 'sim', 'fail'],
  ['before', 1, 'sim', 'unknown'],
  ['after', 2, 'import', 'unknown'],
] as const)('another session writes %s a stale balance (position %i, host %s): %s', (_, position, host, verdict) => {
  const exchanges: Exchange[] = [
    ['c1', 'n1', { do: 'deposit', amount: 1, change: 1, account: 'bank', tx: 't1' }, { result: 'applied' }],
    ['c1', 'n2', { do: 'query' }, { result: 'read', balance: 100 }],
  ];
  exchanges.splice(position, 0, [
    'c2',
    'n2',
    { do: 'withdraw', amount: 1, change: -1, account: 'bank', tx: 't2' },
    { result: 'applied' },
  ]);
  const spec = { ...minimalHeader().spec, observation: 'balance-only' as const };
  expect(verdictFor(exchanges, readYourWrites, { spec, host }).verdict).toBe(verdict);
});

test.each<[(number | bigint)[], number | bigint, string]>([
  [[0.1, 0.2, 0.6], 100.9, 'pass'],
  [[0.1, 0.2, 0.6], 100.3, 'fail'],
  [[2n ** 53n + 1n], 2n ** 53n + 101n, 'pass'],
  [[2n ** 53n + 1n], 100, 'fail'],
])('after the deposits %p, the balance %p gives: %s', (amounts, balance, verdict) => {
  const deposits = amounts.map(
    (amount, i): Exchange => ['c1', 'n1', { do: 'deposit', amount, tx: `t${i}` }, { result: 'applied' }],
  );
  const spec = { ...minimalHeader().spec, observation: 'balance-only' as const, changes: { deposit: 1 } };
  const query: Exchange = ['c1', 'n2', { do: 'query' }, { result: 'read', balance }];
  expect(verdictFor([...deposits, query], readYourWrites, { spec }).verdict).toBe(verdict);
});
