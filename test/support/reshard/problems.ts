import type { ReshardProblem } from '../../../src/banks/reshard/problem.js';
import { integerIn, keyedRandom, randomSequence } from '../../../src/hosts/node-api/random.js';
import type { ReshardOptions } from '../../../src/system/resharding.js';

export interface PlannerCase {
  problem: ReshardProblem & { transactions: string[][] };
  options: ReshardOptions & { imbalance: number };
}

/** Returns a problem in which the clusters g1, g2, ... own consecutive ranges of the accounts 1, 2, ... */
export function rangeProblem(sizes: readonly number[], transactions: readonly (readonly (string | number)[])[]) {
  const clusters = sizes.map((_, i) => `g${i + 1}`);
  const owners = clusters.flatMap((cluster, i) => new Array<string>(sizes[i]).fill(cluster));
  return {
    clusters,
    sizes: Object.fromEntries(clusters.map((cluster, i) => [cluster, sizes[i]])),
    ownerOf: (account: string): string | undefined => owners[Number(account) - 1],
    accountsOf: (cluster: string) => owners.flatMap((owner, i) => (owner === cluster ? [String(i + 1)] : [])),
    transactions: transactions.map((accounts) => accounts.map(String)),
  };
}

export function withoutAccountList({ accountsOf: _, ...problem }: PlannerCase['problem']): PlannerCase['problem'] {
  return problem;
}

/**
 * Returns a random case. Some have uneven clusters, repeated transactions, transactions of one to four accounts, or no
 * `accountsOf`. With `isLimited`, most have `maxMoves` or `minGain`.
 */
export function randomPlannerCase(seed: number, maxAccounts: number, isLimited: boolean): PlannerCase {
  const random = randomSequence(keyedRandom(seed, 'planner case', ''));
  const between = (low: number, high: number) => integerIn(random(), low, high);
  const count = between(4, maxAccounts);
  const sizes = new Array<number>(between(2, 4)).fill(0);
  const isEven = random() < 0.8;
  for (let i = 0; i < count; i++) sizes[isEven ? i % sizes.length : between(0, sizes.length - 1)]++;
  const hasOnlyPairs = random() < 0.7;
  const maxRepeats = between(0, 1) === 0 ? 1 : 5;
  const transactions = Array.from({ length: between(1, 4 * count) }).flatMap(() => {
    const accounts = Array.from({ length: hasOnlyPairs ? 2 : between(1, 4) }, () => between(1, count));
    return new Array<number[]>(between(1, maxRepeats)).fill(accounts);
  });
  const problem = rangeProblem(sizes, transactions);
  return {
    problem: random() < 0.75 ? problem : withoutAccountList(problem),
    options: {
      imbalance: [0, 0.05, 0.25, 0.5, 1][between(0, 4)],
      seed,
      ...(isLimited && random() < 0.6 && { maxMoves: between(0, count >> 1) }),
      ...(isLimited && random() < 0.6 && { minGain: between(1, 3) }),
    },
  };
}
