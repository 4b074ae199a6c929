/**
 * Lists the writes that a read may have returned: those of its version, by another operation, that were invoked before it ended. A
 * version is a pair of a key and a value or element, and is called `one` here. `read`, `write` and `i` are accesses, of which an
 * operation has one or more. A cell is what a write changes: its key, or for an element the number `keys + version`.
 *
 * `sortIntoBuckets` groups indexes by a number. Those with the number n are `members[first[n] .. first[n + 1])`.
 */

import { firstAboveIn, sortIntoBuckets } from './columns.js';
import { ACCESS, FROM_START, type StoreLog } from './log.js';

export type WriteIndex = ReturnType<typeof indexWrites>;

/** Indexes the writes by version, and those of elements by key, in the order of their invocations. */
export function indexWrites(log: StoreLog) {
  const { count, first, kind, version, keyOf, keys, invoke, end } = log;
  const owner = new Int32Array(kind.length);
  const [cellOf, written, elementKey] = Array.from({ length: 3 }, () => new Int32Array(kind.length).fill(-1));
  const isReturned = new Uint8Array(log.versions);
  let lastRow = 0;
  for (let operation = 0; operation < count; operation++) {
    lastRow = Math.max(lastRow, invoke[operation]);
    for (let i = first[operation]; i < first[operation + 1]; i++) {
      owner[i] = operation;
      if (kind[i] === ACCESS.read) {
        if (end[operation] >= 0) isReturned[version[i]] = 1;
        continue;
      }
      written[i] = version[i];
      cellOf[i] = kind[i] === ACCESS.write ? keyOf[version[i]] : keys + version[i];
      if (kind[i] !== ACCESS.write) elementKey[i] = keyOf[version[i]];
    }
  }
  const invokedAt = owner.map((operation) => invoke[operation]);
  const byInvocation = sortIntoBuckets(invokedAt, lastRow + 1).members;
  const byVersion = sortIntoBuckets(written, log.versions, byInvocation);
  const byKey = sortIntoBuckets(elementKey, keys, byInvocation);
  const [versionRows, keyRows] = [byVersion, byKey].map(({ members }) => members.map((write) => invokedAt[write]));
  const deadlineOf = (read: number) => (log.hasRealTime && end[owner[read]] >= 0 ? end[owner[read]] : lastRow);
  const operationOf = (one: number, nth: number) => owner[byVersion.members[byVersion.first[one] + nth]];

  /** Counts the writes of a version that a read may have returned. */
  function countBefore(one: number, read: number): number {
    const low = byVersion.first[one];
    let high = firstAboveIn(versionRows, low, byVersion.first[one + 1], deadlineOf(read));
    while (high > low && owner[byVersion.members[high - 1]] === owner[read]) high--;
    return high - low;
  }

  return {
    owner,
    cellOf,
    countBefore,
    operationOf,
    /** Returns the ACCESS that first wrote a version, or -1. */
    kindOf: (one: number) =>
      byVersion.first[one] < byVersion.first[one + 1] ? kind[byVersion.members[byVersion.first[one]]] : -1,
    hasElements: (key: number) => byKey.first[key] < byKey.first[key + 1],
    listElementsBefore(read: number): Int32Array {
      const key = keyOf[version[read]];
      const low = byKey.first[key];
      return byKey.members.subarray(low, firstAboveIn(keyRows, low, byKey.first[key + 1], deadlineOf(read)));
    },
    /** Whether a read returned a value that only this `cas` wrote, which shows that it found what it expected. */
    isProven(operation: number): boolean {
      const last = version[first[operation + 1] - 1];
      return (
        isReturned[last] === 1 && !log.isStartValue(last) && byVersion.first[last + 1] - byVersion.first[last] === 1
      );
    },
    /** A read usually returns the latest write that was acknowledged before it ended. */
    listLikeliest(one: number, read: number, mayBeStart: boolean, max: number): number[] {
      const acknowledged: number[] = [];
      const others: number[] = [];
      for (let nth = countBefore(one, read) - 1; nth >= 0 && acknowledged.length < max; nth--) {
        const operation = operationOf(one, nth);
        if (operation === owner[read]) continue;
        (end[operation] >= 0 && end[operation] <= deadlineOf(read) ? acknowledged : others).push(operation);
      }
      return [...acknowledged, ...others, ...(mayBeStart ? [FROM_START] : [])].slice(0, max);
    },
  };
}
