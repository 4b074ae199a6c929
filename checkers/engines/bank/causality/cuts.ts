import { addExact, type ExactNumber, subtractExact } from '../../../../src/support/exact-numbers.js';
import { firstAbove } from '../../../../src/support/numbers.js';
import type { WorkLeft } from '../../../base/search-budget.js';
import type { ReadCall } from '../../../evidence/bank/calls.js';
import { changeBy, createAmountHash } from '../../../evidence/bank/legs.js';
import type { Cut, CutRequirements } from './requirements.js';
import type { LedgerSessions } from './sessions.js';

/** Which cuts to try first: those with most transfers, as real replicas have, or those that constrain later reads least. */
export type CutPreference = 'newest' | 'oldest';

export interface CutQuery {
  call: ReadCall;
  floor: Cut;
  preference: CutPreference;
  maxSteps: number;
  /** The cut that the read's node had last, if one is known. */
  last?: Cut;
}

const HASH_FACTOR = 0x9e3779b1;
/** Bounds the depth of the recursion. */
const MAX_OPEN_CHAINS = 2000;

/**
 * Returns a function that calls `visit` with each allowed cut that has a read's balances, until that returns true. The preferred
 * cuts come first, because the sum of the ranks of their counts grows. It returns false if its steps run out before the end.
 */
export function createCutEnumerator(
  { initial, chains }: LedgerSessions,
  { needsOf }: CutRequirements,
  limit: WorkLeft,
) {
  /** For each prefix of a chain: the event by which all of it was requested. */
  const requestedBy = chains.map((chain) => {
    let latest = -1;
    return chain.map(({ call }) => (latest = Math.max(latest, call.invoke)));
  });
  const hashOf = createAmountHash(chains.flat()[0]?.call.unit ?? 1);
  const sumsByAccount = new Map<string, ExactNumber[][]>();
  const sumsOf = (account: string) =>
    sumsByAccount.getOrInsertComputed(account, () =>
      chains.map((chain) => {
        let sum: ExactNumber = 0;
        return [0, ...chain.map(({ call }) => (sum = addExact(sum, changeBy(call, account))))];
      }),
    );

  /** Lists the counts that a chain may have, by rank. */
  function listCounts({ call, floor, preference, last }: CutQuery, chain: number): number[] {
    const low = floor[chain];
    const high = firstAbove(requestedBy[chain], call.end);
    const counts: number[] = [];
    for (let count = low; count <= high; count++) counts.push(count);
    if (preference === 'oldest' || counts.length < 2) return counts;
    // A node that is cut off stays where it was, and a transfer in doubt stays in or out.
    const before = Math.min(high, Math.max(low, last?.[chain] ?? 0));
    const likeliest = chains[chain][high - 1].call.end > call.end && before < high ? high - 1 : high;
    return [...new Set([likeliest, before, ...counts.reverse()])];
  }

  return (query: CutQuery, visit: (cut: Cut) => boolean): boolean => {
    const { balances } = query.call;
    const cut = query.floor.slice();
    const counts = chains.map((_, chain) => listCounts(query, chain));
    const open = [...chains.keys()].filter((chain) => counts[chain].length > 1);
    if (open.length > MAX_OPEN_CHAINS) return false;
    const options = open.map((chain) => counts[chain]);
    const sums = balances.map(([account]) => sumsOf(account));
    const restOf = (i: number) =>
      cut.reduce<ExactNumber>(
        (rest, count, chain) => subtractExact(rest, sums[i][chain][count]),
        subtractExact(balances[i][1], initial.get(balances[i][0])!),
      );
    // One weighted sum stands for all balances, so that most cuts are rejected by a single comparison.
    const weigh = (amountOf: (i: number) => ExactNumber) =>
      balances.reduce((sum, _, i) => (Math.imul(sum, HASH_FACTOR) + hashOf(amountOf(i))) | 0, 0);
    const hashes = open.map((chain) =>
      counts[chain].map((count) => weigh((i) => subtractExact(sums[i][chain][count], sums[i][chain][cut[chain]]))),
    );
    const target = weigh(restOf);
    /** For each depth: the highest sum of ranks of the chains from there on. */
    const ranksLeft = [...open, -1].map(() => 0);
    for (let depth = open.length - 1; depth >= 0; depth--)
      ranksLeft[depth] = ranksLeft[depth + 1] + options[depth].length - 1;
    const needs: Cut[] = [];
    limit.steps -= 500 + (chains.length + ranksLeft[0]) * (10 + balances.length);
    const stopAt = Math.max(0, limit.steps - query.maxSteps);

    function extend(depth: number, ranks: number, hash: number): boolean {
      if (depth === open.length) return hash === target && balances.every((_, i) => restOf(i) === 0) && visit(cut);
      const chain = open[depth];
      for (
        let rank = Math.max(0, ranks - ranksLeft[depth + 1]);
        rank <= ranks && rank < options[depth].length;
        rank++
      ) {
        limit.steps -= 2 + depth;
        if (limit.steps < stopAt) return true;
        const count = (cut[chain] = options[depth][rank]);
        const own = (needs[depth] = needsOf(chain, count));
        let fixed = 0;
        while (fixed < depth && own[open[fixed]] <= cut[open[fixed]] && needs[fixed][chain] <= count) fixed++;
        if (fixed === depth && extend(depth + 1, ranks - rank, (hash + hashes[depth][rank]) | 0)) return true;
      }
      return false;
    }

    let ranks = 0;
    while (ranks <= ranksLeft[0] && !extend(0, ranks, 0)) ranks++;
    return limit.steps >= stopAt;
  };
}
