import { evaluateMoves } from '../../../../banks/reshard/evaluate.js';
import { maxClusterSize, type ReshardPlan } from '../../../../banks/reshard/problem.js';
import { formatThousands, pluralize } from '../../../../support/text/pluralize.js';
import { DEFAULT_IMBALANCE } from '../../../../system/resharding.js';
import type { TransferTuple } from '../../reader/transfer-tuple.js';
import { type BankLayout, clusterIndexOf } from './bank-layout.js';
import type { PrintedMove } from './reshard-parser.js';

/** The assignment leaves open which transfers a plan is based on, and what earlier plans have changed. */
export interface PlanCircumstances {
  /** The transfers that a program may have counted. The first list is the one that messages refer to. */
  windows: readonly (readonly TransferTuple[])[];
  /** The placements that the plan may start from, each as the clusters of the accounts that have moved. */
  placements: readonly ReadonlyMap<string, number>[];
}

/** The most generous bound that is in use: 30% above the average, of all accounts or of those in transfers. */
const MAX_IMBALANCE = 0.3;

/**
 * Checks the balance and the cut of valid moves. A rule is violated only if it is violated in all circumstances.
 * `summary` describes the plan's effect.
 */
export function assessPlan(
  moves: readonly PrintedMove[],
  bank: BankLayout,
  { windows, placements }: PlanCircumstances,
): { errors: string[]; summary: string } {
  const views = placements.map((placement) => createView(moves, bank, placement));
  const inAnyCase = (holds: (view: PlanView, window: readonly TransferTuple[]) => boolean) =>
    views.some((view) => windows.some((window) => holds(view, window)));
  const plan = views[0].evaluate(windows[0]);
  const cut = `from ${formatThousands(plan.cutBefore)} to ${formatThousands(plan.cutAfter)} of ${formatThousands(plan.transactions)}`;
  const errors: string[] = [];
  const notes: string[] = [];

  if (plan.cutAfter > plan.cutBefore) {
    if (inAnyCase(keepsCut)) notes.push('accepted because the cut does not grow if transfers are counted differently');
    else errors.push(`the moves raise the number of cross-shard transfers ${cut}. Resharding must not raise it`);
  }
  const overfull = findOverfullCluster(plan, DEFAULT_IMBALANCE);
  if (overfull !== undefined) {
    const size = `c${Number(overfull) + 1} gets ${formatThousands(plan.sizesAfter[overfull])} of ${formatThousands(bank.config.items)} accounts`;
    if (inAnyCase(isBalanced)) notes.push(`${size}, which is more than ${100 * DEFAULT_IMBALANCE}% above the average`);
    else
      errors.push(
        `the moves unbalance the clusters: ${size}. A cluster must not grow to more than ${100 * MAX_IMBALANCE}% above the average`,
      );
  }
  const effect = `${pluralize(moves.length, 'move')}, cross-shard transfers ${cut}`;
  return { errors, summary: [effect, ...notes].join('; ') };
}

type PlanView = ReturnType<typeof createView>;

/** Evaluates the moves from one placement. Clusters are named by their indexes. */
function createView(moves: readonly PrintedMove[], bank: BankLayout, placement: ReadonlyMap<string, number>) {
  const moved = new Map([...placement, ...moves.map(({ account, from }) => [account, from] as const)]);
  const ownerOf = (account: string) => String(moved.get(account) ?? clusterIndexOf(account, bank));
  const clusters = Array.from({ length: bank.config.clusters }, (_, i) => String(i));
  const sizesOf = (accounts: Iterable<string>) => {
    const sizes = Object.fromEntries(clusters.map((cluster) => [cluster, 0]));
    for (const account of accounts) sizes[ownerOf(account)]++;
    return sizes;
  };
  const allSizes = sizesOf(Array.from({ length: bank.config.items }, (_, i) => String(i + 1)));
  const planned = moves.map(({ account, from, to }) => ({ account, from: String(from), to: String(to) }));
  return {
    targets: new Map(planned.map(({ account, to }) => [account, to])),
    ownerOf,
    sizesOf,
    evaluate: (window: readonly TransferTuple[], sizes = allSizes): ReshardPlan =>
      evaluateMoves({ clusters, ownerOf, sizes, transactions: window.map(({ from, to }) => [from, to]) }, planned),
  };
}

/** Whether the cut does not grow, by the number of transfers, their amounts, or the number of distinct pairs. */
function keepsCut({ ownerOf, targets }: PlanView, window: readonly TransferTuple[]): boolean {
  const affected = window.filter(({ from, to }) => targets.has(from) || targets.has(to));
  const ownerAfter = (account: string) => targets.get(account) ?? ownerOf(account);
  const growth = { count: 0, amount: 0 };
  const pairs = new Map<string, number>();
  for (const { from, to, amount } of affected) {
    const change = Number(ownerAfter(from) !== ownerAfter(to)) - Number(ownerOf(from) !== ownerOf(to));
    growth.count += change;
    growth.amount += change * amount;
    pairs.set([from, to].sort().join(), change);
  }
  const pairGrowth = [...pairs.values()].reduce((a, b) => a + b, 0);
  // A program that counted none of the affected transfers had no reason for the moves.
  return affected.length > 0 && (growth.count <= 0 || growth.amount < 0 || pairGrowth < 0);
}

function isBalanced(view: PlanView, window: readonly TransferTuple[]): boolean {
  if (findOverfullCluster(view.evaluate([]), MAX_IMBALANCE) === undefined) return true;
  const touched = new Set([...window.flatMap(({ from, to }) => [from, to]), ...view.targets.keys()]);
  return findOverfullCluster(view.evaluate([], view.sizesOf(touched)), MAX_IMBALANCE) === undefined;
}

/** Returns a cluster that has grown beyond the bound. One that was above it already may stay there. */
function findOverfullCluster({ sizesBefore, sizesAfter }: ReshardPlan, imbalance: number): string | undefined {
  const clusters = Object.keys(sizesBefore);
  const bound = maxClusterSize({ clusters, sizes: sizesBefore }, imbalance);
  return clusters.find((cluster) => sizesAfter[cluster] > Math.max(bound, sizesBefore[cluster]));
}
