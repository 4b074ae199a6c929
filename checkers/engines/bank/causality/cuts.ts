/**
 * Enumerates the cuts that give the balances of one read. A chain is a list of transfers that replicas apply in order, and a cut has
 * a count for each chain: how many of its transfers are included.
 *
 * Each chain's possible counts are listed with the likeliest first, and a count's rank is its index in that list. Cuts are tried by
 * the sum of their ranks, so those near the likeliest cut come first. With a = 0 at first, and a read of a = 11:
 *
 *     chain 0: deposit 1, deposit 2       counts 2, 1, 0
 *     chain 1: deposit 10                 counts 1, 0
 *
 *     sum of ranks 0:   [2, 1] gives 13
 *     sum of ranks 1:   [2, 0] gives 3, and [1, 1] gives 11, so it is visited
 *
 * A chain is open if it has several possible counts. A depth-first search chooses a count for one open chain at each depth.
 */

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
  /** The lowest count of each chain. */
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
 * Returns a function that calls `visit` with each cut that gives a read's balances, until `visit` returns true. It skips a cut in which
 * the count of one open chain requires more of another. The function returns false if it gives up before the end.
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
  /** For each chain and count: by how much those transfers change the account. */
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
    // A read cannot include a transfer that was requested after it had ended.
    const high = firstAbove(requestedBy[chain], call.end);
    const counts: number[] = [];
    for (let count = low; count <= high; count++) counts.push(count);
    if (preference === 'oldest' || counts.length < 2) return counts;
    // The count that the node had last comes second, because a node that is cut off stays where it was.
    const previous = Math.min(high, Math.max(low, last?.[chain] ?? 0));
    // The highest count comes first, unless its last transfer was still pending and the node did not have it before.
    const isLastPending = chains[chain][high - 1].call.end > call.end;
    const likeliest = isLastPending && previous < high ? high - 1 : high;
    return [...new Set([likeliest, previous, ...counts.reverse()])];
  }

  return (query: CutQuery, visit: (cut: Cut) => boolean): boolean => {
    // 1. List the choices. `cut` starts at the floor, and the search changes it in place.
    const { balances } = query.call;
    const cut = query.floor.slice();
    const counts = chains.map((_, chain) => listCounts(query, chain));
    const open = [...chains.keys()].filter((chain) => counts[chain].length > 1);
    if (open.length > MAX_OPEN_CHAINS) return false;
    const countsAtDepth = open.map((chain) => counts[chain]);
    /** For each depth: the highest sum of ranks of the chains from there on. */
    const maxRanksFrom = [...open, -1].map(() => 0);
    for (let depth = open.length - 1; depth >= 0; depth--)
      maxRanksFrom[depth] = maxRanksFrom[depth + 1] + countsAtDepth[depth].length - 1;

    // 2. Hash what each count adds to the floor's balances. The hashes of a fitting cut add up to `target`, so one comparison
    // rejects most others.
    const sums = balances.map(([account]) => sumsOf(account));
    /** Returns the part of the read's ith balance that `cut` does not explain. */
    function unexplainedAmountOf(i: number): ExactNumber {
      const [account, balance] = balances[i];
      let rest = subtractExact(balance, initial.get(account)!);
      for (let chain = 0; chain < cut.length; chain++) rest = subtractExact(rest, sums[i][chain][cut[chain]]);
      return rest;
    }
    const hashAmounts = (amountOf: (i: number) => ExactNumber) =>
      balances.reduce((sum, _, i) => (Math.imul(sum, HASH_FACTOR) + hashOf(amountOf(i))) | 0, 0);
    const hashAboveFloor = (chain: number, count: number) =>
      hashAmounts((i) => subtractExact(sums[i][chain][count], sums[i][chain][query.floor[chain]]));
    const hashes = open.map((chain) => counts[chain].map((count) => hashAboveFloor(chain, count)));
    const target = hashAmounts(unexplainedAmountOf);

    // 3. Charge the budget with an estimate of the work so far.
    limit.steps -= 500 + (chains.length + maxRanksFrom[0]) * (10 + balances.length);
    const stopAt = Math.max(0, limit.steps - query.maxSteps);

    /** For each depth: what a cut with the chosen count must include. */
    const needs: Cut[] = [];

    /** Tries all counts from `depth` on whose ranks add up to `ranks`. Returns true to stop the search. */
    function extend(depth: number, ranks: number, hash: number): boolean {
      if (depth === open.length)
        return hash === target && balances.every((_, i) => unexplainedAmountOf(i) === 0) && visit(cut);
      const chain = open[depth];
      // With a lower rank, the remaining chains could not make up the sum.
      const minRank = Math.max(0, ranks - maxRanksFrom[depth + 1]);
      for (let rank = minRank; rank <= ranks && rank < countsAtDepth[depth].length; rank++) {
        limit.steps -= 2 + depth;
        if (limit.steps < stopAt) return true;
        const count = countsAtDepth[depth][rank];
        const ownNeeds = needsOf(chain, count);
        cut[chain] = count;
        needs[depth] = ownNeeds;
        // This count and each earlier choice must include what the other needs.
        let earlier = 0;
        for (; earlier < depth; earlier++) {
          const other = open[earlier];
          if (ownNeeds[other] > cut[other] || needs[earlier][chain] > count) break;
        }
        const fitsEarlierChoices = earlier === depth;
        if (fitsEarlierChoices && extend(depth + 1, ranks - rank, (hash + hashes[depth][rank]) | 0)) return true;
      }
      return false;
    }

    // 4. Search, with a growing sum of ranks.
    let ranks = 0;
    while (ranks <= maxRanksFrom[0] && !extend(0, ranks, 0)) ranks++;
    return limit.steps >= stopAt;
  };
}
