import { createChangeFilter } from './change-filter.js';

const ENDED_AT = 100;
const generated = { path: 'generated.py', isNew: true, isNamed: false, changedAt: ENDED_AT - 1 };
const source = { ...generated, path: 'node.py', isNamed: true };

/** Returns for each of these rounds whether the change starts another. */
function listRestarts(filter: ReturnType<typeof createChangeFilter>, change: typeof generated, rounds: number[]) {
  return rounds.map((number) => filter([change], { number, endedAt: ENDED_AT }).edits.length > 0);
}

test('a file that changes in every round stops restarting them, but edits still do', () => {
  const filter = createChangeFilter();
  expect(listRestarts(filter, generated, [1, 1, 2, 3, 4, 5])).toEqual([true, true, true, true, false, false]);
  expect(listRestarts(filter, source, [5])).toEqual([true]);
  expect(listRestarts(filter, { ...generated, changedAt: ENDED_AT + 1 }, [5])).toEqual([true]);
  expect(listRestarts(filter, generated, [6, 8])).toEqual([false, true]);
});

test("a node's own source may restart many rounds, but not all", () => {
  const rounds = Array.from({ length: 30 }, (_, i) => i + 1);
  expect(listRestarts(createChangeFilter(), source, rounds).indexOf(false)).toBe(20);
});

test('a round that writes a file as it was is ignored in silence', () => {
  const sorted = createChangeFilter()([{ ...source, isNew: false }], { number: 1, endedAt: ENDED_AT });
  expect(sorted).toEqual({ edits: [], suspects: [] });
});
