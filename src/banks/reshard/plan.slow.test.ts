import { generateTransfers } from '../../../test/generators/transfer-patterns.js';
import { bruteForceOptimum, findPlanFlaws } from '../../../test/support/reshard/brute-force.js';
import { randomPlannerCase, rangeProblem, withoutAccountList } from '../../../test/support/reshard/problems.js';
import type { ReshardOptions } from '../../system/resharding.js';
import { formatTriplet } from './format.js';
import { planResharding } from './plan.js';
import { maxClusterSize, type ReshardProblem } from './problem.js';

const repeat = (count: number, ...accounts: number[]) => new Array<number[]>(count).fill(accounts);
const seeds = (count: number) => Array.from({ length: count }, (_, seed) => seed);
const triplets = (problem: ReshardProblem, options?: ReshardOptions) =>
  planResharding(problem, options).moves.map((move) => formatTriplet(move, problem.clusters));

test('moves one account to its partners instead of the partners to it', () => {
  const problem = rangeProblem([100, 100], [...repeat(2, 1, 150), [2, 150], [3, 150]]);
  expect(planResharding(problem)).toEqual({
    transactions: 4,
    cutBefore: 4,
    cutAfter: 0,
    sizesBefore: { g1: 100, g2: 100 },
    sizesAfter: { g1: 101, g2: 99 },
    moves: [{ account: '150', from: 'g2', to: 'g1' }],
  });
});

test.each([
  ['no transactions', rangeProblem([5, 5], [])],
  ['one cluster', rangeProblem([5], [[1, 2]])],
  ['transactions of one account or none', rangeProblem([5, 5], [[1, 1], [7], []])],
  ['a cut that no placement lowers', rangeProblem([1, 1], [[1, 2]])],
])('plans no moves for %s', (_, problem) => expect(triplets(problem)).toEqual([]));

test('counts a transaction of three clusters once', () => {
  const plan = planResharding(rangeProblem([50, 50, 50], [[1, 51, 101]]));
  expect([plan.cutBefore, plan.cutAfter, plan.moves.length]).toEqual([1, 0, 2]);
});

test('swaps accounts between full clusters', () => {
  const problem = rangeProblem([3, 3], [...repeat(3, 1, 2), [1, 6], ...repeat(3, 4, 5), [3, 4]]);
  expect(triplets(problem, { imbalance: 0 })).toEqual(['(3, c1, c2)', '(6, c2, c1)']);
});

test('moves an untouched account only to make room, and only if the accounts are listed', () => {
  const problem = rangeProblem([3, 3], [...repeat(3, 1, 2), [1, 6]]);
  expect(triplets(problem, { imbalance: 0.5 })).toEqual(['(6, c2, c1)']);
  expect(triplets(problem, { imbalance: 0 })).toEqual(['(3, c1, c2)', '(6, c2, c1)']);
  expect(triplets(problem, { imbalance: 0, maxMoves: 1 })).toEqual([]);
  expect(triplets(withoutAccountList(problem), { imbalance: 0 })).toEqual([]);
});

test('neither grows nor drains a cluster that is already above the bound', () => {
  const problem = rangeProblem([8, 2], [...repeat(3, 1, 2), [1, 10]]);
  expect(triplets(withoutAccountList(problem))).toEqual(['(1, c1, c2)', '(2, c1, c2)']);
  expect(triplets(rangeProblem([8, 2], [[1, 2]]))).toEqual([]);
});

test('makes a move that saves exactly the minimum gain, and the best moves within the limit', () => {
  const transactions = [...repeat(9, 1, 2), ...repeat(9, 2, 3), ...repeat(3, 1, 101), ...repeat(2, 1, 102), [1, 103]];
  const problem = rangeProblem([100, 100], transactions);
  expect(triplets(problem, { minGain: 3 })).toEqual(['(101, c2, c1)']);
  expect(triplets(problem, { minGain: 4 })).toEqual([]);
  expect(triplets(problem, { minGain: Number.MAX_SAFE_INTEGER })).toEqual([]);
  expect(triplets(problem, { maxMoves: 1 })).toEqual(['(101, c2, c1)']);
});

test('asks only about touched accounts, however many there are', () => {
  const asked: string[] = [];
  const plan = planResharding({
    clusters: ['a', 'b'],
    sizes: { a: 1e12, b: 1e12 },
    ownerOf: (account) => (asked.push(account) === 1 ? 'a' : 'b'),
    accountsOf: () => {
      throw new Error('no cluster is full');
    },
    transactions: [['x', 'y']].values(),
  });
  expect([asked, plan.cutAfter]).toEqual([['x', 'y'], 0]);
});

test('sends each independent group of accounts to the cluster that has most of it', () => {
  // Group i has the accounts i, 300 + i and 600 + i, one per cluster, and one more in the cluster i % 3.
  const groups = seeds(90).map((i) => [i + 1, 301 + i, 601 + i, (i % 3) * 300 + 101 + i]);
  const transactions = groups.flatMap((group) => group.map((account, i) => [account, group[(i + 1) % 4]]));
  const plan = planResharding(rangeProblem([300, 300, 300], transactions));
  expect([plan.cutAfter, plan.moves.length]).toEqual([0, 180]);
});

test.each([
  // The hidden groups cut two thirds of the 10% of transfers that leave them.
  ['communities', 0.067],
  // Three arbitrary cuts through the ring lose 3 × 10.5 of every 1,800 transfers.
  ['ring', 0.0175],
  ['zipf', 0.22],
  ['uniform', 0.42],
] as const)('finds the structure of %s transfers', (pattern, maxShare) => {
  const problem = rangeProblem([600, 600, 600], generateTransfers(pattern, 1800, 10_000, 1));
  const plan = planResharding(problem);
  expect(findPlanFlaws({ problem, options: { imbalance: 0.05 } }, plan)).toEqual([]);
  expect(plan.cutAfter / plan.transactions).toBeLessThan(maxShare);
});

test('keeps its guarantees on random problems, and repeats its plan for the same seed', () => {
  for (const seed of seeds(60)) {
    const given = randomPlannerCase(seed, seed % 10 === 0 ? 800 : 30, true);
    const plan = planResharding(given.problem, given.options);
    expect([seed, findPlanFlaws(given, plan)]).toEqual([seed, []]);
    if (seed % 4 === 0) expect(planResharding(given.problem, given.options)).toEqual(plan);
  }
});

test('matches a brute-force search in cut and moves on 95% of tiny problems', () => {
  const optimal = seeds(60).filter((seed) => {
    const given = randomPlannerCase(seed, 10, false);
    const { cutAfter, moves } = planResharding(given.problem, given.options);
    const optimum = bruteForceOptimum(given);
    return cutAfter === optimum.cost && moves.length === optimum.moves;
  });
  expect(optimal.length).toBeGreaterThanOrEqual(57);
});

test.each([
  [[3000, 3000, 3000], 0.05, 3150],
  [[100, 100], 0.15, 115],
  [[3, 3, 4], 0, 4],
  [[3, 3], 9, 6],
])('bounds clusters of %j with an imbalance of %d at %d', (sizes, imbalance, bound) =>
  expect(maxClusterSize(rangeProblem(sizes, []), imbalance)).toBe(bound),
);
