import { INITIAL_VERSION, MICRO_OP, TX_OUTCOME } from '../../../../../src/history/transactions/model.js';
import type { OrphanVersions, VersionIndex } from '../version-index.js';

/** A version that some indeterminate write must have created. */
export interface OrphanSlot {
  /** -1 if the version was never observed, but a gap in the version numbers shows that it exists. */
  version: number;
  number: number;
  /** The index of the first event that reported this version or a later one. */
  seenAt: number;
}

/** The writes of one indeterminate transaction to one key. Their versions are unknown. */
export interface CandidateWriter {
  transaction: number;
  operations: number[];
}

/**
 * For each key with indeterminate writes, lists the versions that those writes must have created, in order, and the
 * candidate writers. If every acknowledged write increments the version number by one, the numbers are assumed to have
 * no gaps. Then unobserved versions get slots too, and a transaction fills one slot per write. Otherwise it fills a
 * single slot, with its last write.
 *
 *     acknowledged writes created 1 from the initial state, and 4 from 3
 *     2 and 3 both get a slot, although 2 was never observed
 */
export function listOrphanSlots(
  index: VersionIndex,
  orphans: OrphanVersions,
): { byKey: Map<number, { slots: OrphanSlot[]; candidates: CandidateWriter[] }>; isNumbered: boolean } {
  const { transactions, owner } = index;
  const isConsecutive = hasConsecutiveVersions(index);
  const seenAt = firstObservedRows(index, orphans);
  const byKey = new Map<number, { slots: OrphanSlot[]; candidates: CandidateWriter[] }>();
  for (const [k, candidateWrites] of orphans.candidates) {
    const candidates = candidateWrites.map((op) => ({
      transaction: owner[op]!,
      operations: isConsecutive ? writesUpTo(op) : [op],
    }));
    candidates.sort((a, b) => transactions.invoked[a.transaction]! - transactions.invoked[b.transaction]!);
    const seen = (orphans.versions.get(k) ?? []).map((version) => {
      return { version, number: Number(transactions.valueName(version)), seenAt: seenAt.get(version)! };
    });
    seen.sort((a, b) => (isConsecutive ? a.number - b.number : a.seenAt - b.seenAt));
    byKey.set(k, { slots: isConsecutive ? withUnobserved(k, seen, candidates) : seen, candidates });
  }
  return { byKey, isNumbered: isConsecutive };

  function writesUpTo(last: number): number[] {
    const operations: number[] = [];
    const { first, micro, key } = transactions;
    for (let op = first[owner[last]!]!; op <= last; op++) {
      if (micro[op] === MICRO_OP.write && key[op] === key[last]) operations.push(op);
    }
    return operations;
  }

  /**
   * Inserts slots for the missing numbers before each observed version, unless there are too few writes to fill them.
   */
  function withUnobserved(
    k: number,
    seen: readonly OrphanSlot[],
    candidates: readonly CandidateWriter[],
  ): OrphanSlot[] {
    const limit = candidates.reduce((sum, { operations }) => sum + operations.length, 0);
    const known = numbersOf(index, k);
    const slots: OrphanSlot[] = [];
    for (const slot of seen) {
      let from = slot.number;
      while (from > 1 && !known.has(from - 1) && slot.number - from < limit) from--;
      for (let number = from; number < slot.number; number++) slots.push({ ...slot, version: -1, number });
      slots.push(slot);
    }
    if (slots.length > limit) return [...seen];
    for (let i = slots.length - 2; i >= 0; i--) slots[i]!.seenAt = Math.min(slots[i]!.seenAt, slots[i + 1]!.seenAt);
    return slots;
  }
}

/** Whether every acknowledged write incremented the version number by one. The initial state counts as 0. */
function hasConsecutiveVersions({ transactions, owner }: VersionIndex): boolean {
  const { micro, version, replaced, outcome } = transactions;
  for (let op = 0; op < micro.length; op++) {
    if (micro[op] !== MICRO_OP.write || outcome[owner[op]!] !== TX_OUTCOME.ok || version[op]! < 0) continue;
    const old = replaced![op]!;
    if (old < INITIAL_VERSION) continue;
    const before = old === INITIAL_VERSION ? 0 : Number(transactions.valueName(old));
    if (Number(transactions.valueName(version[op]!)) !== before + 1) return false;
  }
  return true;
}

/** The version numbers of a key that were written or observed. */
function numbersOf({ order, first, transactions }: VersionIndex, k: number): Set<number> {
  const known = new Set<number>();
  for (let i = first[k]!; i < first[k + 1]!; i++) {
    if (order[i]! < transactions.versions) known.add(Number(transactions.valueName(order[i]!)));
  }
  return known;
}

/** For each orphan version, the index of the first event that reported it. */
function firstObservedRows({ transactions, owner }: VersionIndex, orphans: OrphanVersions): Map<number, number> {
  const { micro, version, replaced, outcome, completed } = transactions;
  const rows = new Map<number, number>();
  for (const versions of orphans.versions.values()) for (const v of versions) rows.set(v, Infinity);
  for (let op = 0; op < micro.length; op++) {
    const t = owner[op]!;
    const seen = micro[op] === MICRO_OP.write ? replaced![op]! : version[op]!;
    const before = outcome[t] === TX_OUTCOME.ok ? rows.get(seen) : undefined;
    if (before !== undefined && completed[t]! < before) rows.set(seen, completed[t]!);
  }
  return rows;
}
