import { createSplitMixRandom } from '../../../../../test/support/transactions/random-transactions.js';
import { createSearchBudget } from '../../../../base/search-budget.js';
import { createDeadEndSet } from './dead-ends.js';

test('recognizes exactly the sets that were added', () => {
  const random = createSplitMixRandom(7);
  const deadEnds = createDeadEndSet(200, createSearchBudget());
  const current = new Set<number>();
  const added = new Set<string>();
  const known = [0, 0];
  // Toggle points in roughly ascending order, as a search does.
  for (let i = 0; i < 3000; i++) {
    const point = Math.min(199, Math.max(0, (i >> 4) + random(12) - 6));
    if (!current.delete(point)) current.add(point);
    deadEnds.toggle(point);
    const name = [...current].sort((a, b) => a - b).join();
    expect({ i, has: deadEnds.has() }).toEqual({ i, has: added.has(name) });
    known[Number(added.has(name))]!++;
    if (random(2) === 0) {
      deadEnds.add();
      added.add(name);
    }
  }
  expect(Math.min(...known)).toBeGreaterThan(20);
});

test('drops a set that exceeds the memory budget', () => {
  const deadEnds = createDeadEndSet(64 * 1024, createSearchBudget(1, 1024));
  for (let point = 0; point < 64 * 1024; point += 2) deadEnds.toggle(point);
  deadEnds.add();
  expect(deadEnds.has()).toBe(false);
});
