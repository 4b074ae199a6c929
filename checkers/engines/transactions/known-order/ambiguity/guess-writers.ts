/**
 * An orphan is a version that was observed, but that no acknowledged write created. A transaction with an unknown outcome must
 * have written it, and those that write its key are the candidates. A slot is a version that some candidate must have created: an
 * orphan, or a version that only a gap in the numbers reveals (orphan-slots.ts). Its `seenAt` is the event by which it existed.
 *
 * `t` is a transaction and `k` a key. A wrong guess costs only time, because the caller checks the level on the guessed log.
 */

import { TX_OUTCOME } from '../../../../../src/history/transactions/model.js';
import { type SearchBudget, spendSteps } from '../../../../base/search-budget.js';
import type { OrphanVersions, VersionIndex } from '../version-index.js';
import { type CandidateWriter, listOrphanSlots, type OrphanSlot } from './orphan-slots.js';

/** A guess of which indeterminate write created which version. */
export interface WriterGuess {
  /** For each observed orphan version, the write that created it. */
  writerByVersion: Map<number, number>;
  /** For each write that created an unobserved version between observed ones, the number of that version. */
  numberByWrite: Map<number, number>;
  /** Whether version numbers are consecutive, in which case they give the version order. */
  isNumbered: boolean;
}

/** Corrections learned from earlier guesses. */
export interface GuessHints {
  /** Transactions to treat as not committed, if possible. */
  readonly excluded: ReadonlySet<number>;
  /** For each key, transactions to order after the other candidates (`late`) or before them (`early`). */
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
 * Guesses the writer of each orphan version. Returns undefined if it finds no consistent assignment.
 *
 * An indeterminate transaction commits all its writes or none. Each committed write either fills a slot or comes after
 * every other use of its key. So a transaction did not commit if one of its keys has no slot for it, and all candidates
 * committed if a key has as many slots as candidate writes. The remaining transactions are decided greedily. Then each
 * key's slots are assigned in order to the writes in order of invocation, adjusted by `hints`. A write never gets a
 * version that was observed before the write was invoked.
 *
 *     versions 1 and 2 of x were observed, and a and b are indeterminate writers of x
 *     a was invoked before 1 was observed, and b after that     a wrote 1, and b wrote 2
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
  /** Whether t's write of k may follow every acknowledged use of k. Nobody would have seen it, so it needs no slot. */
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
    spendSteps(budget, slots.length + 2 * candidates.length, 'assigning versions to indeterminate writes');
    let unfilled = slots.length;
    for (const { transaction: t, operations } of candidates) {
      if (state.get(t) === COMMITTED && !mayBeLast(t, k)) unfilled -= operations.length;
    }
    const latest = slots.at(-1)?.seenAt ?? -1;
    for (const { transaction: t } of candidates) {
      if (state.get(t) === UNDECIDED && (unfilled <= 0 || invoked[t]! > latest) && !mayBeLast(t, k))
        decide(t, NOT_COMMITTED);
    }
    // If the first slots have no more candidate writes than there are slots, all those candidates committed.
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
   * Chooses a writer for each slot that has none: the last candidate that was invoked before the slot was observed. As
   * a last resort, it takes a candidate marked NOT_COMMITTED, whose other writes must then have come too late to be
   * observed.
   */
  function chooseWriters(k: number, { slots, candidates }: ByKey): boolean {
    spendSteps(budget, slots.length + candidates.length, 'assigning versions to indeterminate writes');
    const writers: CandidateWriter[] = [];
    /** By preference: undecided; committed but late, or excluded; not committed; not committed and excluded. */
    const fallbacks: CandidateWriter[][] = [[], [], [], []];
    let scanned = 0;
    let taken = 0;
    for (let i = 0; i < slots.length;) {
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

  /**
   * Assigns a key's slots to its committed candidates. A transaction's writes are consecutive, and only the last is
   * observable.
   */
  function assignSlots(k: number, entry: ByKey, { writerByVersion, numberByWrite }: WriterGuess): boolean {
    const assignment = tryAssignSlots(k, entry, true) ?? tryAssignSlots(k, entry, false);
    for (const [op, { version, number }] of assignment ?? []) {
      if (version >= 0) writerByVersion.set(version, op);
      else numberByWrite.set(op, number);
    }
    return assignment !== undefined;
  }

  /**
   * Fills each slot with the earliest writer that fits. `longestFirst` prefers the one with the most writes, which is
   * harder to fit.
   */
  function tryAssignSlots(
    k: number,
    { slots, candidates }: ByKey,
    longestFirst: boolean,
  ): [number, OrphanSlot][] | undefined {
    const writers = candidates.filter(({ transaction }) => state.get(transaction) === COMMITTED);
    const ranks = new Map(writers.map(({ transaction: t }) => [t, rank(t, k)]));
    writers.sort((a, b) => compare(ranks.get(a.transaction)!, ranks.get(b.transaction)!));
    spendSteps(budget, MAX_LOOKAHEAD * (slots.length + writers.length), 'assigning versions to indeterminate writes');
    const assignment: [number, OrphanSlot][] = [];
    let head = 0;
    for (let i = 0, end = 0; i < slots.length;) {
      // A transaction's writes must fit into the slots up to the next observed one, because only its last write is visible.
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

/** Avoids Infinity - Infinity, which is NaN. */
function compare(a: number, b: number): number {
  return a === b ? 0 : a - b;
}

/** The number of writers considered for one slot. */
const MAX_LOOKAHEAD = 32;

/** For each key, the latest invocation of an `ok` transaction that uses it. */
function lastUses({ transactions, owner }: VersionIndex): Int32Array {
  const { micro, key, outcome, invoked } = transactions;
  const lastUse = new Int32Array(transactions.keys).fill(-1);
  for (let op = 0; op < micro.length; op++) {
    const t = owner[op]!;
    if (outcome[t] === TX_OUTCOME.ok && invoked[t]! > lastUse[key[op]!]!) lastUse[key[op]!] = invoked[t]!;
  }
  return lastUse;
}
