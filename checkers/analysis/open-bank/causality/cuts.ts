/**
 * Balances do not name the transfers that they include, so each read must be explained by a cut with the right sums. The
 * guarantees restrict the cuts:
 *
 *     monotonic-writes      a cut has a prefix of each session's transfers
 *     writes-follow-reads   a cut with a transfer has the cuts of that session's earlier reads
 *     causal-order          both, and a cut has the reader's own transfers and the cuts of its earlier reads
 *
 * For the first two, what a session's earlier read at the same node required still holds, as it does for a store.
 */

import { firstAbove } from '../../../../src/support/numbers.js';
import type { WorkLimit } from '../../stores/causal-graph.js';
import { changeBy } from '../legs.js';
import type { LedgerSessions } from './sessions.js';

export type LedgerGuarantee = 'monotonic-writes' | 'writes-follow-reads' | 'causal-order';

export type Cut = Int32Array;

/** Which cuts to try first: those with most transfers, as real replicas have, or those that constrain later reads least. */
export type CutPreference = 'newest' | 'oldest';

export type CutSpace = ReturnType<typeof createCutSpace>;

/** Holds the cuts that were assigned to the reads so far, and lists those that remain possible for the next read. */
export function createCutSpace(
  { initial, chains, reads }: LedgerSessions,
  guarantee: LedgerGuarantee,
  limit: WorkLimit,
) {
  const empty: Cut = new Int32Array(chains.length);
  const invokes = chains.map((chain) => chain.map(({ call }) => call.invoke));
  /** For each read: its cut, the union of its session's cuts so far, and what the session's later reads at its node must include. */
  const [assigned, observed, required]: Cut[][] = [[], [], []];
  const lastAtNode = new Map<string, Cut>();
  const sumsByAccount = new Map<string, number[][]>();

  function sumsOf(account: string): number[][] {
    if (!sumsByAccount.has(account)) {
      const sums = chains.map(() => [0]);
      for (const { call, chain, count } of chains.flat())
        sums[chain][count] = sums[chain][count - 1] + changeBy(call, account);
      sumsByAccount.set(account, sums);
    }
    return sumsByAccount.get(account)!;
  }

  /** Returns what a cut must include if it has `count` transfers of a chain. */
  const needsOf = (chain: number, count: number): Cut =>
    count === 0 || guarantee === 'monotonic-writes' ? empty : (observed[chains[chain][count - 1].lastRead] ?? empty);

  function floorOf(read: number): Cut {
    const { previous, previousAtNode, lastTransfer } = reads[read];
    if (guarantee !== 'causal-order') return required[previousAtNode] ?? empty;
    const floor = (observed[previous] ?? empty).slice();
    if (lastTransfer !== undefined) floor[lastTransfer.chain] = Math.max(floor[lastTransfer.chain], lastTransfer.count);
    return floor;
  }

  function assign(read: number, cut: Cut): void {
    const { previous, previousAtNode, call } = reads[read];
    assigned[read] = cut;
    observed[read] = joinCuts(cut, observed[previous] ?? empty);
    lastAtNode.set(call.node, cut);
    limit.steps -= ASSIGN_STEPS * (1 + chains.length);
    if (guarantee === 'causal-order') return;
    let needs = guarantee === 'monotonic-writes' ? cut.map((count) => Math.max(0, count - 1)) : empty;
    for (const [chain, count] of cut.entries()) {
      if (needsOf(chain, count) === empty) continue;
      needs = joinCuts(needs, needsOf(chain, count));
      limit.steps -= chains.length;
    }
    required[read] = joinCuts(needs, required[previousAtNode] ?? empty);
  }

  /** Lists the counts that a chain may have in a cut, the preferred ones first. */
  function listCounts(read: number, chain: number, low: number, high: number, preference: CutPreference): number[] {
    const counts = Array.from({ length: high - low + 1 }, (_, i) => low + i);
    limit.steps -= counts.length;
    if (preference === 'oldest') return counts;
    // A node that is cut off stays where it was, and a transfer in doubt stays in or out.
    const last = Math.min(high, Math.max(low, lastAtNode.get(reads[read].call.node)?.[chain] ?? 0));
    const likeliest = chains[chain][high - 1].call.end > reads[read].call.end && last < high ? high - 1 : high;
    return [...new Set([likeliest, last, ...counts.reverse()])];
  }

  /**
   * Calls `visit` with each possible cut until it returns true. The sum of the counts' ranks grows, so the preferred cuts come
   * first. Returns false if it used `maxSteps` before it had finished.
   */
  function forEachCut(
    read: number,
    preference: CutPreference,
    maxSteps: number,
    visit: (cut: Cut) => boolean,
  ): boolean {
    const { balances, end } = reads[read].call;
    const cut = floorOf(read).slice();
    const tops = invokes.map((rows) => firstAbove(rows, end));
    const open = [...chains.keys()].filter((chain) => cut[chain] < tops[chain]);
    const options = open.map((chain) => listCounts(read, chain, cut[chain], tops[chain], preference));
    const sums = balances.map(([account]) => sumsOf(account));
    const matches = () =>
      balances.every(
        ([account, balance], i) =>
          cut.reduce((sum, count, chain) => sum + sums[i][chain][count], initial.get(account)!) === balance,
      );
    // One weighted sum stands for all balances, so that most cuts are rejected by a single comparison.
    const weigh = (amountOf: (i: number) => number) =>
      balances.reduce((sum, _, i) => (Math.imul(sum, HASH_FACTOR) + amountOf(i)) | 0, 0);
    const hashes = open.map((chain, depth) =>
      options[depth].map((count) => weigh((i) => sums[i][chain][count] - sums[i][chain][cut[chain]])),
    );
    const target = weigh((i) =>
      cut.reduce((rest, count, chain) => rest - sums[i][chain][count], balances[i][1] - initial.get(balances[i][0])!),
    );
    /** For each depth: the highest sum of ranks of the chains from there on. */
    const ranksLeft = [...open.keys(), open.length].map(() => 0);
    for (let depth = open.length - 1; depth >= 0; depth--)
      ranksLeft[depth] = ranksLeft[depth + 1] + options[depth].length - 1;
    const needs: Cut[] = [];
    const stopAt = Math.max(0, limit.steps - maxSteps);
    limit.steps -= (chains.length + ranksLeft[0]) * balances.length;

    function extend(depth: number, ranks: number, hash: number): boolean {
      if (depth === open.length) return hash === target && matches() && visit(cut);
      const chain = open[depth];
      for (
        let rank = Math.max(0, ranks - ranksLeft[depth + 1]);
        rank <= ranks && rank < options[depth].length;
        rank++
      ) {
        limit.steps -= 1 + depth;
        if (limit.steps < stopAt) return true;
        const count = (cut[chain] = options[depth][rank]);
        const own = (needs[depth] = needsOf(chain, count));
        let fixed = 0;
        while (fixed < depth && own[open[fixed]] <= cut[open[fixed]] && needs[fixed][chain] <= count) fixed++;
        if (fixed === depth && extend(depth + 1, ranks - rank, (hash + hashes[depth][rank]) | 0)) return true;
      }
      return false;
    }

    if (open.length > MAX_OPEN_CHAINS) return false;
    for (let ranks = 0; ranks <= ranksLeft[0] && !extend(0, ranks, 0); ranks++);
    return limit.steps >= stopAt;
  }

  return { assigned, assign, floorOf, forEachCut };
}

const HASH_FACTOR = 0x9e3779b1;
/** Also bounds the memory that the cuts take. */
const ASSIGN_STEPS = 10;
/** Bounds the depth of the recursion. */
const MAX_OPEN_CHAINS = 2000;

function joinCuts(a: Cut, b: Cut): Cut {
  return a.map((count, chain) => Math.max(count, b[chain]));
}
