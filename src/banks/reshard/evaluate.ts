import type { PlannedMove, ReshardPlan, ReshardProblem } from './problem.js';

/**
 * Computes the cut and the cluster sizes before and after `moves`. It does not validate them: each account moves from
 * its true owner, whatever `from` says, and the last move of an account wins. Accounts and clusters must exist.
 */
export function evaluateMoves(problem: ReshardProblem, moves: readonly PlannedMove[]): ReshardPlan {
  const targets = new Map(moves.map(({ account, to }) => [account, to]));
  const sizesBefore = Object.fromEntries(problem.clusters.map((cluster) => [cluster, problem.sizes[cluster]!]));
  const sizesAfter = { ...sizesBefore };
  for (const [account, to] of targets) {
    sizesAfter[problem.ownerOf(account)!]--;
    sizesAfter[to]++;
  }
  const plan = { transactions: 0, cutBefore: 0, cutAfter: 0, sizesBefore, sizesAfter, moves: [...moves] };
  for (const accounts of problem.transactions) {
    const before = accounts.map((account) => problem.ownerOf(account));
    const after = accounts.map((account, i) => targets.get(account) ?? before[i]);
    plan.transactions++;
    if (before.some((owner) => owner !== before[0])) plan.cutBefore++;
    if (after.some((owner) => owner !== after[0])) plan.cutAfter++;
  }
  return plan;
}
