import type { EventLine } from '../../../src/history/event.js';
import { historyFromEvents, minimalHeader } from '../../../src/history/io/hand-written.js';
import { explainTestHistory } from '../../../test/support/checkers/explanations.js';
import type { Checker } from '../../core/checker.js';
import { runChecker } from '../../core/run-checker.js';
import { monotonicWrites } from '../../monotonic-writes/checker.js';
import { readYourWrites } from '../../read-your-writes/checker.js';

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

function verdictFor(exchanges: readonly Exchange[], checker: Checker = readYourWrites) {
  const spec = { ...minimalHeader().spec, observation: 'set' as const, writeSets: { apply: 'apply' } };
  const lines = exchanges.flatMap(([node, at, args, result]): EventLine[] => [
    { v: 'client', k: 'invoke', node, body: JSON.stringify({ ...args, at }) },
    { v: 'client', k: 'ok', node, body: JSON.stringify(result) },
  ]);
  const clients = [...new Set(exchanges.map(([client]) => client))];
  return runChecker(checker, historyFromEvents({ spec, accounts: { bank: 100 }, nodes: ['n1', 'n2'], clients }, lines));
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
      'c3 was refused its withdraw c3-2 of 420 at n2, which held 400 without its own deposit c3-1 of 50, made at n1',
      '  n1 told c3 that its deposit c3-1 of 50 was applied: 1',
      '  n2 tells 400: 3',
    ],
  ],
  [
    'read-your-writes/fail-stale-refusal-balance-only-no-balance',
    [
      'c1 was refused its withdraw c1-2 of 450 at n2, although what it had paid in and drawn itself before leaves enough for it',
      '  the last of them: deposit c1-1 of 50: 1',
      '  n2 tells a state: 3',
    ],
  ],
  [
    'read-your-writes/fail-stale-read-balance-only-nothing-fits',
    [
      'c1 read 0 at n3, which its own writes do not make, whichever of them one leaves out',
      '  the last of them: deposit c1-1 of 50: 1',
      '  n3 tells 0: 3',
    ],
  ],
  [
    'monotonic-reads/fail-went-back-version',
    [
      'c2 was shown 14 in b (version 1) at n1, and then 10 in b (version 0) at n2, which lacks the transfer c1-1 of 4 to b that it had been shown',
      '  the transfer c1-1 of 4 to b was made: 1',
      '  shown to c2 with 14 in b (version 1) at n1: 3',
      '  no longer shown with 10 in b (version 0) at n2: 5',
    ],
  ],
  [
    'monotonic-reads/fail-went-back-info-shown',
    [
      'c2 was shown 450 at n1, and then 400 at n2, which lacks the write 1 of n1 that it had been shown',
      '  shown to c2 with 450 at n1: 3',
      '  no longer shown with 400 at n2: 5',
    ],
  ],
  [
    'monotonic-writes/fail-elsewhere-at-the-end',
    [
      "n3's state at the end contains c1's deposit c1-2 of 7 but lacks its earlier deposit c1-1 of 50 made at n1",
      '  c1 was told that it was applied: 1',
      "  n1 applied c1's deposit c1-2 of 7: 3",
      "  n3's state at the end contains that only: 5",
    ],
  ],
  [
    'monotonic-writes/fail-order-version-alone',
    [
      "n2 applied c1's deposit c1-2 of 1 without its earlier deposit c1-1 of 5 made at n1",
      '  c1 was told that it was applied: 1',
      "  n2 applied c1's deposit c1-2 of 1 without it: 3",
    ],
  ],
  [
    'writes-follow-reads/fail-elsewhere-single-write',
    [
      "the state shown to c3, 451 at n3, contains c2's deposit c2-1 of 1 but lacks the deposit c1-2 of 7 made at n1 that c2 had seen before",
      '  it was made: 3',
      '  c2 was shown it: 5',
      "  n2 applied c2's deposit c2-1 of 1: 7",
      '  the state shown to c3, 451 at n3, contains that only: 9',
    ],
  ],
])('explains the violation in %s step by step', (name, explanation) => {
  expect(explainTestHistory(name)).toEqual(explanation);
});
