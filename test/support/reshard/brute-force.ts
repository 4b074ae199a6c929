import { isDeepStrictEqual } from 'node:util';
import { evaluateMoves } from '../../../src/banks/reshard/evaluate.js';
import { maxClusterSize, type ReshardPlan } from '../../../src/banks/reshard/problem.js';
import type { PlannerCase } from './problems.js';

/**
 * Tries every placement of the accounts 1, 2, ..., and returns the lowest cost (the cut plus `minGain` per move) with
 * the fewest moves that reach it. It shares only the balance bound with the planner.
 */
export function bruteForceOptimum({ problem, options }: PlannerCase): { cost: number; moves: number } {
  const { clusters, sizes, transactions } = problem;
  const { imbalance, maxMoves = Number.POSITIVE_INFINITY, minGain = 0 } = options;
  const room = clusters.map((cluster) => Math.max(sizes[cluster], maxClusterSize(problem, imbalance)));
  const count = clusters.reduce((sum, cluster) => sum + sizes[cluster], 0);
  const touched = new Set(transactions.flat().map(Number));
  const nets = transactions.map((accounts) => accounts.map(Number));
  const endingAt = Array.from({ length: count + 1 }, (_, last) => nets.filter((net) => Math.max(...net) === last));
  const placement: number[] = [];
  let best = { cost: Number.POSITIVE_INFINITY, moves: 0 };
  place(1, 0, 0);
  return best;

  function place(account: number, cut: number, moves: number): void {
    const cost = cut + minGain * moves;
    // Neither the cost nor the number of moves can fall as more accounts are placed.
    if (moves > maxMoves || cost > best.cost || (cost === best.cost && moves >= best.moves)) return;
    if (account > count) {
      best = { cost, moves };
      return;
    }
    const home = clusters.indexOf(problem.ownerOf(String(account))!);
    const canMove = touched.has(account) || problem.accountsOf !== undefined;
    for (let part = 0; part < clusters.length; part++) {
      if (room[part] === 0 || (part !== home && !canMove)) continue;
      placement[account] = part;
      room[part]--;
      const newlyCut = endingAt[account].filter((net) => net.some((other) => placement[other] !== part));
      place(account + 1, cut + newlyCut.length, moves + Number(part !== home));
      room[part]++;
    }
  }
}

/** Returns the guarantees that a plan breaks. */
export function findPlanFlaws({ problem, options }: PlannerCase, plan: ReshardPlan): string[] {
  const { imbalance, maxMoves = Number.POSITIVE_INFINITY, minGain = 0 } = options;
  const { moves, cutBefore, cutAfter, sizesBefore, sizesAfter } = plan;
  const capacityOf = (cluster: string) => Math.max(sizesBefore[cluster], maxClusterSize(problem, imbalance));
  const touched = new Set(problem.transactions.flat());
  const evictions = moves.filter(({ account }) => !touched.has(account));
  const guarantees = {
    'the reported cut and sizes are true': isDeepStrictEqual(plan, evaluateMoves(problem, moves)),
    'each move leaves the owner': moves.every(
      ({ account, from, to }) => from === problem.ownerOf(account) && to !== from,
    ),
    'no account moves twice': new Set(moves.map(({ account }) => account)).size === moves.length,
    'the clusters are balanced': problem.clusters.every((cluster) => sizesAfter[cluster] <= capacityOf(cluster)),
    'moves lower the cut': moves.length === 0 || cutAfter < cutBefore,
    'the limit on moves holds': moves.length <= maxMoves,
    'moves save the minimum gain': cutBefore - cutAfter >= minGain * moves.length,
    'untouched accounts leave only full clusters': evictions.every(({ from }) => sizesAfter[from] === capacityOf(from)),
    'untouched accounts move only if listed': evictions.length === 0 || problem.accountsOf !== undefined,
  };
  return Object.entries(guarantees).flatMap(([guarantee, holds]) => (holds ? [] : [guarantee]));
}
