import { DEFAULT_IMBALANCE, type ReshardOptions } from '../../system/resharding.js';
import { createHypergraph, type NetList } from './hypergraph.js';
import { fitMoveLimit, minimizeMoves } from './minimize-moves.js';
import { searchPartition } from './multilevel.js';
import { createPartition } from './partition.js';
import { maxClusterSize, type PlannedMove, type ReshardPlan, type ReshardProblem } from './problem.js';
import { createSearchContext } from './search-context.js';

/**
 * Plans which accounts to move so that fewer transactions span clusters. The plan is never worse than the current
 * placement, and among equal cuts it prefers fewer moves. No cluster grows beyond the balance bound. A cluster that is
 * already beyond it does not grow, but is not forced to shrink.
 */
export function planResharding(problem: ReshardProblem, options: ReshardOptions = {}): ReshardPlan {
  const { imbalance = DEFAULT_IMBALANCE, maxMoves = Number.POSITIVE_INFINITY, minGain = 0, seed = 1 } = options;
  const { clusters } = problem;
  const { vertexOf, homeOf, transactions } = indexTransactions(problem);
  const current = createPartition(createHypergraph(homeOf, clusters.length, transactions), homeOf);
  const sizes = clusters.map((cluster) => problem.sizes[cluster]);
  const bound = maxClusterSize(problem, imbalance);
  const capacity = sizes.map((size) => Math.max(size, bound));
  const untouched = sizes.map((size, p) => size - current.load[p]);
  const freeLoad = Int32Array.from(capacity, (max, p) => Math.min(homeOf.length, max - untouched[p]));
  const maxLoad = problem.accountsOf ? Int32Array.from(capacity, (max) => Math.min(homeOf.length, max)) : freeLoad;

  const context = createSearchContext({ maxLoad, freeLoad, maxMoves, minGain }, seed);
  const unlimited = { ...context, goal: { ...context.goal, maxMoves: Number.POSITIVE_INFINITY } };
  const best =
    current.cut === 0 || maxMoves === 0
      ? current
      : fitMoveLimit(current, minimizeMoves(searchPartition(current, unlimited), unlimited), context);

  const moves: PlannedMove[] = [];
  for (const [account, v] of vertexOf)
    if (best.partOf[v] !== homeOf[v]) moves.push({ account, from: clusters[homeOf[v]], to: clusters[best.partOf[v]] });
  const sizesAfter = untouched.map((count, p) => count + best.load[p]);
  const evictions = evictUntouched(problem, vertexOf, sizesAfter, capacity);
  const byCluster = (values: number[]) => Object.fromEntries(clusters.map((cluster, p) => [cluster, values[p]]));
  return {
    transactions: transactions.count,
    cutBefore: current.cut,
    cutAfter: best.cut,
    sizesBefore: byCluster(sizes),
    sizesAfter: byCluster(sizesAfter),
    moves: [...moves, ...evictions].sort(byAccount),
  };
}

/** Numbers the touched accounts in order of appearance, and lists each transaction as a net of weight 1. */
function indexTransactions(problem: ReshardProblem) {
  const partOfCluster = new Map<string | undefined, number>(problem.clusters.map((cluster, p) => [cluster, p]));
  const vertexOf = new Map<string, number>();
  const homes: number[] = [];
  const pins: number[] = [];
  const start = [0];
  for (const accounts of problem.transactions) {
    for (const account of accounts) {
      let v = vertexOf.get(account);
      if (v === undefined) {
        const home = partOfCluster.get(problem.ownerOf(account));
        if (home === undefined) throw new RangeError(`account ${account} is not in any of the clusters`);
        v = homes.push(home) - 1;
        vertexOf.set(account, v);
      }
      pins.push(v);
    }
    start.push(pins.length);
  }
  const count = start.length - 1;
  const weight = new Int32Array(count).fill(1);
  const transactions: NetList = { count, start: new Int32Array(start), pins: new Int32Array(pins), weight };
  return { vertexOf, homeOf: new Int32Array(homes), transactions };
}

/** Moves untouched accounts from clusters above their capacity to those with the most room. Updates `sizes`. */
function evictUntouched(
  problem: ReshardProblem,
  touched: ReadonlyMap<string, number>,
  sizes: number[],
  capacity: readonly number[],
): PlannedMove[] {
  const moves: PlannedMove[] = [];
  const roomIn = (p: number) => capacity[p] - sizes[p];
  for (const [source, from] of problem.clusters.entries()) {
    if (roomIn(source) >= 0) continue;
    for (const account of problem.accountsOf!(from)) {
      if (touched.has(account)) continue;
      const target = sizes.reduce((best, _, p) => (roomIn(p) > roomIn(best) ? p : best), 0);
      moves.push({ account, from, to: problem.clusters[target] });
      sizes[source]--;
      sizes[target]++;
      if (roomIn(source) === 0) break;
    }
    if (roomIn(source) < 0) throw new RangeError(`accountsOf lists fewer accounts for ${from} than its size`);
  }
  return moves;
}

/** Shorter names come first, so that numbers are in numeric order. */
function byAccount({ account: a }: PlannedMove, { account: b }: PlannedMove): number {
  return a.length - b.length || (a < b ? -1 : 1);
}
