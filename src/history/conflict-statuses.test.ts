import { type ConflictReading, createConflictReader, hasConflictStatus } from './conflict-statuses.js';

/** An update that has taken effect, unless its outcome is marked as unknown. `own` has no meaning. */
type Update = [means: string, args: Record<string, unknown>, outcome?: 'unknown'];

const toUpdate = ([means, args]: Update) => ({ name: 'add', meaning: means === 'own' ? undefined : { means }, args });

const put = (key: string, value: number): Update => ['put', { key, value }];
const withdraw = (amount: number): Update => ['withdraw', { account: 'ann', amount }];
const DEPOSIT = { account: 'ann', amount: 5 };
const LEGS = [
  { account: 'bob', change: 11 },
  { account: 'ann', change: -11 },
];

test.each<[string, earlier: Update[], Update, ConflictReading]>([
  ['a deposit', [], ['deposit', DEPOSIT], 'conflict'],
  ['a covered withdrawal', [['deposit', DEPOSIT]], withdraw(15), 'conflict'],
  ['a withdrawal beyond the balance', [withdraw(4)], withdraw(7), 'maybe regular'],
  ['a withdrawal that needs a doubtful credit', [['deposit', DEPOSIT, 'unknown']], withdraw(15), 'maybe regular'],
  ['a withdrawal after a doubtful debit', [['withdraw', DEPOSIT, 'unknown']], withdraw(6), 'maybe regular'],
  ['a posting beyond the balance', [], ['post', { legs: LEGS }], 'maybe regular'],
  ['a write to a store that overwrites', [put('a', 1), put('a', 2)], put('b', 3), 'conflict'],
  ['a write to a store that may write once', [put('a', 1), put('a', 1), put('b', 2)], put('b', 3), 'maybe regular'],
  ['a write after a deletion', [put('a', 1), ['delete', { key: 'a' }], put('a', 2)], put('a', 3), 'maybe regular'],
  ['a new element', [['add', { element: 1 }]], ['add', { element: 2 }], 'conflict or full'],
  ['an element that exists', [['add', { element: 1 }]], ['add', { element: 1 }], 'maybe regular'],
  ['a comparison', [], ['cas', { from: 1, to: 2 }], 'maybe regular'],
  ['an update without a meaning', [], ['own', {}], 'maybe regular'],
  ['a deposit after an update without a meaning', [['own', {}]], ['deposit', DEPOSIT], 'maybe regular'],
])('a 409 to %s', (_, earlier, update, reading) => {
  const reader = createConflictReader({ ann: 10, bob: 10 });
  for (const one of earlier) reader.observe(toUpdate(one), one[2] !== 'unknown');
  expect(reader.interpret(toUpdate(update))).toBe(reading);
});

test('a 409 to an operation that is only named commit may be regular', () => {
  const update = { name: 'commit', meaning: { results: {} }, args: {} };
  expect(createConflictReader().interpret(update)).toBe('maybe regular');
});

test('a status that "results" explains is no conflict', () => {
  const replies = [{ status: 409 }, { status: 423 }, { status: 422 }, { status: 409, result: 'refused' }];
  expect(replies.map(hasConflictStatus)).toEqual([true, true, false, false]);
});
