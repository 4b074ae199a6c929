import type { EventLine } from '../../../src/history/event.js';
import { historyFromEvents } from '../../../src/history/io/hand-written.js';
import { createSplitMixRandom } from '../../../test/support/transactions/random-transactions.js';
import { serializability } from '../../serializability/checker.js';
import { runChecker } from '../../verdict/run-checker.js';

type MicroOperation = [f: string, key: string, value: unknown];
type Transaction = [outcome: string, ...MicroOperation[]];

/** Checks transactions that all overlap, and returns the verdict and the violated rules. */
function verdictOf(transactions: readonly Transaction[], options: object = {}): string {
  const clients = transactions.map((_, t) => `c${t + 1}`);
  const event = (k: string, t: number, body: object): EventLine => ({
    v: 'client',
    k,
    node: clients[t]!,
    body: JSON.stringify(body),
  });
  const history = historyFromEvents({ clients }, [
    ...transactions.map(([, ...ops], t) =>
      event('invoke', t, { do: 'txn', ops: ops.map(([f, key, value]) => [f, key, f === 'r' ? null : value]) }),
    ),
    ...transactions.map(([outcome, ...ops], t) => event(outcome, t, outcome === 'ok' ? { ops } : {})),
  ]);
  const { verdict, violations } = runChecker(serializability, history, { level: 'read-uncommitted', ...options });
  return [verdict, ...violations.map(({ rule }) => rule)].join(' ');
}

const append = (key: string, value: number): MicroOperation => ['append', key, value];
const write = (key: string, value: number): MicroOperation => ['w', key, value];
const read = (key: string, value: unknown): MicroOperation => ['r', key, value];
const crossedWrites = (outcome: string): Transaction[] => [
  ['ok', append('x', 1), append('y', 1)],
  [outcome, append('x', 2), append('y', 2)],
  ['ok', read('x', [1, 2]), read('y', [2, 1])],
];

test.each<[string, Transaction[], string]>([
  ['a write cycle', crossedWrites('ok'), 'fail G0'],
  ['a write cycle through an aborted transaction', crossedWrites('fail'), 'pass'],
  ['a write cycle through an indefinite transaction', crossedWrites('info'), 'unknown'],
  [
    'a read of an element that is then rolled back',
    [
      ['ok', append('x', 1)],
      ['fail', append('x', 2)],
      ['ok', append('x', 3)],
      ['ok', read('x', [1, 2])],
      ['ok', read('x', [1, 3])],
    ],
    'pass',
  ],
  [
    'an intermediate read',
    [
      ['ok', append('x', 1), append('x', 2)],
      ['ok', read('x', [1])],
    ],
    'pass',
  ],
  [
    'circular information flow',
    [
      ['ok', append('x', 1), read('y', [1])],
      ['ok', append('y', 1), read('x', [1])],
    ],
    'pass',
  ],
  [
    'two orders of committed elements',
    [
      ['ok', append('x', 1)],
      ['ok', append('x', 2)],
      ['ok', read('x', [1, 2])],
      ['ok', read('x', [2, 1])],
    ],
    'unknown',
  ],
  [
    'an element that nobody appended',
    [
      ['ok', append('x', 1)],
      ['ok', read('x', [1, 7])],
    ],
    'fail thin-air',
  ],
  [
    'a repeated element',
    [
      ['ok', append('x', 1)],
      ['ok', read('x', [1, 1])],
    ],
    'fail duplicate-elements',
  ],
  [
    'a dirty read of a register',
    [
      ['fail', write('x', 1)],
      ['ok', read('x', 1)],
    ],
    'pass',
  ],
  [
    'registers that overwrite what they read from each other',
    [
      ['ok', write('x', 1), read('y', 2), write('y', 1)],
      ['ok', write('y', 2), read('x', 1), write('x', 2)],
    ],
    'unknown',
  ],
])('%s', (_, transactions, expected) => {
  expect(verdictOf(transactions)).toBe(expected);
});

function permutations(items: readonly number[]): number[][] {
  if (items.length === 0) return [[]];
  return items.flatMap((item, i) => permutations(items.toSpliced(i, 1)).map((rest) => [item, ...rest]));
}

test('reports G0 exactly if no order of the committed transactions agrees with every list', () => {
  const seen = new Set<string>();
  for (let seed = 1; seed <= 400; seed++) {
    const random = createSplitMixRandom(seed);
    const writers = [1, 2, 3, 4];
    const committed = writers.filter(() => random(4) > 0);
    // Transaction t appends t to some of the keys. A reader sees a prefix of each list.
    const lists = ['x', 'y', 'z'].map((key) => {
      const all = permutations(writers)[random(24)]!.filter(() => random(4) > 0);
      return { key, all, visible: all.slice(0, 1 + random(4)) };
    });
    const transactions: Transaction[] = writers.map((t) => [
      committed.includes(t) ? 'ok' : 'fail',
      append(`own${t}`, t),
      ...lists.filter(({ all }) => all.includes(t)).map(({ key }) => append(key, t)),
    ]);
    transactions.push(['ok', read('own1', [1]), ...lists.map(({ key, visible }) => read(key, visible))]);
    const hasOrder = permutations(committed).some((order) =>
      lists.every(({ all, visible }) => {
        const prefix = visible.filter((t) => committed.includes(t));
        return order.filter((t) => all.includes(t)).every((t, i) => i >= prefix.length || prefix[i] === t);
      }),
    );
    const verdict = verdictOf(transactions);
    expect([seed, verdict]).toEqual([seed, hasOrder ? 'pass' : 'fail G0']);
    seen.add(verdict);
  }
  expect(seen.size).toBe(2);
});

const crossedOverwrites = (outcome: string): Transaction[] => [
  ['ok', write('x', 1), read('y', 2), write('y', 3)],
  [outcome, write('y', 2), read('x', 1), write('x', 4)],
];
const missedOwnWrite: Transaction[] = [
  ['ok', write('x', 1), read('x', null)],
  ['ok', read('x', 1)],
];
const fracturedRead: Transaction[] = [
  ['ok', write('x', 1), write('y', 1)],
  ['ok', read('x', 1), read('y', null)],
];
const committed = { level: 'read-committed' };

test.each<[string, Transaction[], object, string]>([
  ['crossed overwrites', crossedOverwrites('ok'), {}, 'unknown'],
  ['crossed overwrites', crossedOverwrites('ok'), { likeElle: true }, 'fail G0'],
  ['crossed overwrites that may have aborted', crossedOverwrites('info'), { likeElle: true }, 'pass'],
  ['a write cycle that may have aborted', crossedWrites('info'), { likeElle: true }, 'pass'],
  ['a missed own write', missedOwnWrite, committed, 'fail internal'],
  ['a missed own write', missedOwnWrite, { ...committed, likeElle: true }, 'pass'],
  ['a missed own write', missedOwnWrite, { level: 'read-atomic', likeElle: true }, 'fail internal'],
  ['a fractured read', fracturedRead, committed, 'pass'],
  ['a fractured read', fracturedRead, { ...committed, sufficient: 'read-atomic' }, 'unknown'],
])('options: %s (case %#)', (_, transactions, options, expected) => {
  expect(verdictOf(transactions, options)).toBe(expected);
});
