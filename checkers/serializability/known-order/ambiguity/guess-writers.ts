import { TX_OUTCOME } from '../../../../src/history/transactions/model.js';
import { type SearchBudget, spendSteps } from '../../../core/search-budget.js';
import type { OrphanVersions, VersionIndex } from '../version-index.js';
import { type CandidateWriter, listOrphanSlots, type OrphanSlot } from './orphan-slots.js';

/** Which unanswered writes made which versions. */
export interface WriterGuess {
  /** By version that was seen. */
  writerByVersion: Map<number, number>;
  /** By write that made one which nobody saw, between others: its number. */
  numberByWrite: Map<number, number>;
  /** Whether numbers have no gaps, so that they tell the order. */
  isNumbered: boolean;
}

/** What did not fit in earlier guesses. */
export interface GuessHints {
  /** Transactions that had rather no effect. */
  readonly excluded: ReadonlySet<number>;
  /** By key, transactions that are taken to have written it after others, and before them. */
  readonly late: ReadonlyMap<number, ReadonlySet<number>>;
  readonly early: ReadonlyMap<number, ReadonlySet<number>>;
}

const UNDECIDED = 0;
const COMMITTED = 1;
const NOT_COMMITTED = 2;

interface ByKey {
  slots: OrphanSlot[];
  candidates: CandidateWriter[];
}

/**
 * One way in which it may have been: an unanswered transaction took effect with all its writes or with none. Each made a
 * version that was seen, or came after everything that was done with the key. So who has a key without a hole did nothing;
 * and where there are as many writes as holes, all took effect; what that leaves open is drawn. Then, key by key, holes are
 * given out in their order to writes in the order of their invocations, `misfits` apart: nobody made what was seen before.
 * Undefined where that comes to nothing.
 *
 *     versions 1 and 2 of x were seen, and two that wrote x had no answer
 *     a began before anybody saw 1, and b only after that     a made 1, and b made 2
 */
export function guessOrphanWriters(
  index: VersionIndex,
  orphans: OrphanVersions,
  hints: GuessHints,
  budget: SearchBudget,
): WriterGuess | undefined {
  const { completed, invoked } = index.transactions;
  const { byKey, isNumbered } = listOrphanSlots(index, orphans);
  const lastUse = lastUses(index);
  const state = new Map<number, number>();
  const keysOf = new Map<number, number[]>();
  for (const [k, { candidates }] of byKey) {
    for (const { transaction: t } of candidates) {
      state.set(t, index.committed[t] === 1 ? COMMITTED : UNDECIDED);
      const keys = keysOf.get(t);
      if (keys === undefined) keysOf.set(t, [k]);
      else keys.push(k);
    }
  }
  const mayBeLast = (t: number, k: number) => completed[t]! < 0 || completed[t]! > lastUse[k]!;
  const rank = (t: number, k: number) => {
    if (hints.early.get(k)?.has(t)) return -1;
    if (!hints.excluded.has(t) && !hints.late.get(k)?.has(t)) return invoked[t]!;
    return completed[t]! < 0 ? Infinity : completed[t]!;
  };
  const dirtyKeys = new Set(byKey.keys());
  propagateAll();
  for (const [k, entry] of byKey) {
    if (entry.slots.length === 0) continue;
    if (!chooseWriters(k, entry)) return undefined;
    dirtyKeys.add(k);
    propagateAll();
  }
  const guess: WriterGuess = { writerByVersion: new Map(), numberByWrite: new Map(), isNumbered };
  for (const [k, entry] of byKey) if (!assignSlots(k, entry, guess)) return undefined;
  return guess;

  function propagateAll(): void {
    for (const k of dirtyKeys) {
      dirtyKeys.delete(k);
      propagate(k, byKey.get(k)!);
    }
  }

  function decide(t: number, to: number): void {
    state.set(t, to);
    for (const k of keysOf.get(t)!) dirtyKeys.add(k);
  }

  function propagate(k: number, { slots, candidates }: ByKey): void {
    spendSteps(budget, slots.length + 2 * candidates.length, 'guessing who made what');
    let unfilled = slots.length;
    for (const { transaction: t, operations } of candidates) {
      if (state.get(t) === COMMITTED && !mayBeLast(t, k)) unfilled -= operations.length;
    }
    const latest = slots.at(-1)?.seenAt ?? -1;
    for (const { transaction: t } of candidates) {
      if (state.get(t) === UNDECIDED && (unfilled <= 0 || invoked[t]! > latest) && !mayBeLast(t, k))
        decide(t, NOT_COMMITTED);
    }
    // Where no more can have made the first holes than there are, all of them did.
    let availableWrites = 0;
    let scanned = 0;
    let certain = 0;
    for (const [i, slot] of slots.entries()) {
      for (; scanned < candidates.length && invoked[candidates[scanned]!.transaction]! < slot.seenAt; scanned++) {
        if (state.get(candidates[scanned]!.transaction) !== NOT_COMMITTED)
          availableWrites += candidates[scanned]!.operations.length;
      }
      for (; availableWrites <= i + 1 && certain < scanned; certain++) {
        if (state.get(candidates[certain]!.transaction) === UNDECIDED)
          decide(candidates[certain]!.transaction, COMMITTED);
      }
    }
  }

  /**
   * Decides on makers of holes that are still without one: of those invoked before it was seen, the latest. It may be one
   * that was ruled out: what it did to another key then came so late that nobody saw it.
   */
  function chooseWriters(k: number, { slots, candidates }: ByKey): boolean {
    spendSteps(budget, slots.length + candidates.length, 'guessing who made what');
    const writers: CandidateWriter[] = [];
    const fallbacks: CandidateWriter[][] = [[], [], [], []];
    let scanned = 0;
    let taken = 0;
    for (let i = 0; i < slots.length; ) {
      for (; scanned < candidates.length && invoked[candidates[scanned]!.transaction]! < slots[i]!.seenAt; scanned++) {
        const t = candidates[scanned]!.transaction;
        const status = state.get(t)!;
        if (status === COMMITTED && !hints.late.get(k)?.has(t)) writers.push(candidates[scanned]!);
        else
          fallbacks[(status === NOT_COMMITTED ? 2 : 0) + (status === COMMITTED || hints.excluded.has(t) ? 1 : 0)]!.push(
            candidates[scanned]!,
          );
      }
      const writer = writers[taken] ?? fallbacks.find((stack) => stack.length > 0)?.pop();
      if (writer === undefined) return false;
      if (writer === writers[taken]) taken++;
      else if (state.get(writer.transaction) !== COMMITTED) decide(writer.transaction, COMMITTED);
      i += writer.operations.length;
    }
    return true;
  }

  /** Gives a key's holes to those that took effect. What one of them wrote is in a row, and only the last of it was seen. */
  function assignSlots(k: number, entry: ByKey, { writerByVersion, numberByWrite }: WriterGuess): boolean {
    const assignment = tryAssignSlots(k, entry, true) ?? tryAssignSlots(k, entry, false);
    for (const [op, { version, number }] of assignment ?? []) {
      if (version >= 0) writerByVersion.set(version, op);
      else numberByWrite.set(op, number);
    }
    return assignment !== undefined;
  }

  /** The earliest maker that fits has a hole; or, `longestFirst`, of those the one that wrote the most: it fits into few. */
  function tryAssignSlots(
    k: number,
    { slots, candidates }: ByKey,
    longestFirst: boolean,
  ): [number, OrphanSlot][] | undefined {
    const writers = candidates.filter(({ transaction }) => state.get(transaction) === COMMITTED);
    const ranks = new Map(writers.map(({ transaction: t }) => [t, rank(t, k)]));
    writers.sort((a, b) => compare(ranks.get(a.transaction)!, ranks.get(b.transaction)!));
    spendSteps(budget, MAX_LOOKAHEAD * (slots.length + writers.length), 'guessing who made what');
    const assignment: [number, OrphanSlot][] = [];
    let head = 0;
    for (let i = 0, end = 0; i < slots.length; ) {
      while (end <= i || slots[end - 1]!.version < 0) end++;
      let best = -1;
      for (let at = head; at < Math.min(head + MAX_LOOKAHEAD, writers.length); at++) {
        const last = i + writers[at]!.operations.length;
        if (last > end || invoked[writers[at]!.transaction]! > slots[last - 1]!.seenAt) continue;
        if (best < 0 || writers[at]!.operations.length > writers[best]!.operations.length) best = at;
        if (!longestFirst || last === end) break;
      }
      if (best < 0) return undefined;
      for (const op of writers[best]!.operations) assignment.push([op, slots[i++]!]);
      writers.copyWithin(head + 1, head, best);
      head++;
    }
    return assignment;
  }
}

/** Infinity minus itself is no order. */
function compare(a: number, b: number): number {
  return a === b ? 0 : a - b;
}

/** Makers that are looked at for one hole. */
const MAX_LOOKAHEAD = 32;

/** By key, the last invocation of something answered that was done with it. */
function lastUses({ transactions, owner }: VersionIndex): Int32Array {
  const { micro, key, outcome, invoked } = transactions;
  const lastUse = new Int32Array(transactions.keys).fill(-1);
  for (let op = 0; op < micro.length; op++) {
    const t = owner[op]!;
    if (outcome[t] === TX_OUTCOME.ok && invoked[t]! > lastUse[key[op]!]!) lastUse[key[op]!] = invoked[t]!;
  }
  return lastUse;
}
