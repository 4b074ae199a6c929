import { isAllowedByBruteForce } from '../../../../../test/support/transactions/brute-force.js';
import { randomTransactions } from '../../../../../test/support/transactions/random-transactions.js';
import { createSearchBudget } from '../../../../base/search-budget.js';
import { ISOLATION_LEVELS, type IsolationLevel } from '../../levels.js';
import { indexReadsFrom } from '../reads-from.js';
import { beginPoint, commitPoint, createOrderingProblem } from './problem.js';
import { validatePointOrder } from './validate-order.js';

function permutations(points: readonly number[]): number[][] {
  if (points.length === 0) return [[]];
  return points.flatMap((point, i) => permutations(points.toSpliced(i, 1)).map((rest) => [point, ...rest]));
}

test.each<[IsolationLevel, number]>([
  ['prefix', 3],
  ['snapshot-isolation', 3],
  ['strict-snapshot-isolation', 3],
  ['serializable', 4],
  ['strong-session-serializable', 4],
  ['strict-serializable', 4],
])('%s: accepts some order exactly when brute force allows the log', (level, limit) => {
  const { family, order } = ISOLATION_LEVELS[level];
  const found = { some: 0, none: 0 };
  for (let seed = 0; seed < 150; seed++) {
    const log = randomTransactions(seed, {
      model: 'register',
      transactions: 2 + (seed % (limit - 1)),
      sessions: 1 + (seed % 3),
      keys: 1 + (seed % 2),
      operations: 2,
      enforcesSessionOrder: false,
      allCommit: true,
    });
    const index = indexReadsFrom(log);
    if (index.directAnomalies.length > 0) continue;
    const problem = createOrderingProblem(index, family as typeof problem.family, order, createSearchBudget());
    const points = new Set([...index.bySession].flatMap((t) => [beginPoint(problem, t), commitPoint(problem, t)]));
    const valid = permutations([...points]).find(
      (one) => validatePointOrder(problem, Int32Array.from(one)) === undefined,
    );
    expect({ seed, passes: valid !== undefined }).toEqual({ seed, passes: isAllowedByBruteForce(log, level) });
    found[valid === undefined ? 'none' : 'some']++;
    if (valid === undefined) continue;
    expect(validatePointOrder(problem, Int32Array.from(valid.slice(0, -1)))).toMatch(/missing/);
    expect(validatePointOrder(problem, Int32Array.from([...valid, valid.at(-1)!]))).toBeDefined();
  }
  expect(Math.min(found.some, found.none)).toBeGreaterThan(3);
});
