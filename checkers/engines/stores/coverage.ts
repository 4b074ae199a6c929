/**
 * Two passes over a store's log that qualify a pass and never report a violation. `countComparisons` counts the chances that the
 * store had to violate each guarantee, and `findOlderReads` finds reads that are suspicious but allowed.
 *
 * The log is stored in columns. Operation i has the accesses (single reads and writes) `[first[i], first[i + 1])`, and the links
 * `[links.first[i], links.first[i + 1])`. A link joins a read to the operation that wrote its value, the link's `source`. Its cell
 * is what was written: a key, or an element of a collection, whose number is then `log.keys` or more.
 */

import { sortIntoBuckets } from '../../evidence/stores/columns.js';
import type { StoreLinks } from '../../evidence/stores/links.js';
import { ACCESS, FROM_START, type StoreLog } from '../../evidence/stores/log.js';
import type { ClientGuarantee } from './anomalies.js';

/** What a history must contain, or else no store could have violated the guarantee in it. */
export const STORE_NEEDS: Readonly<Record<ClientGuarantee, string>> = {
  'read-your-writes': 'a client that reads a key after it has written it',
  'monotonic-reads': 'a client that reads a key again after it has seen a write of it',
  'monotonic-writes': 'a client that writes twice, and a read that returns a write',
  'writes-follow-reads': 'a client that writes after it has read a write',
  'causal-order': 'a read that returns a write, or that follows a write of its client',
};

const MAX_SLOTS_PER_OPERATION = 4;

/**
 * Plans a walk that keeps a slot for each session and key. Going through the log once for each session outruns the processor's
 * cache, so all sessions are walked together if their slots fit. Otherwise they take turns, and reuse the same slots.
 */
function planWalk({ count, session, sessions, keys }: StoreLog): { order: Int32Array; slots: number; stride: number } {
  if (sessions * keys > MAX_SLOTS_PER_OPERATION * count)
    return { order: sortIntoBuckets(session, sessions).members, slots: keys, stride: 0 };
  return { order: new Int32Array(count).map((_, operation) => operation), slots: sessions * keys, stride: keys };
}

/** A read whose value is older in real time than a write that its session knew. */
export interface OlderRead {
  link: number;
  /** The operation that made that write. */
  newer: number;
}

/**
 * Finds reads that a store with one order of writes could not have returned: the returned write had completed before the known one
 * began. That proves nothing about other stores, whose writes may be ordered by unsynchronized clocks. Returns the first
 * read whose session had written the newer value, and the first whose session had read it.
 */
export function findOlderReads(links: StoreLinks): Partial<Record<'written' | 'read', OlderRead>> {
  const { log, source, cellOf } = links;
  const { first, kind, session, invoke, end } = log;
  const found: ReturnType<typeof findOlderReads> = {};
  if (!log.hasRealTime) return found;
  const { order, slots, stride } = planWalk(log);
  /** For each slot: the newest write that its session has made, or read. Entries of other sessions are ignored. */
  const [written, seen, seenBy] = [0, 1, 2].map(() => new Int32Array(slots).fill(-1));
  const isBefore = (older: number, newer: number) => end[older] >= 0 && end[older] < invoke[newer];
  for (const operation of order) {
    const own = session[operation];
    for (let link = links.first[operation]; link < links.first[operation + 1]; link++) {
      const key = links.cell[link];
      const older = source[link];
      if (older < 0 || key >= log.keys || links.hasElements(key)) continue;
      const slot = own * stride + key;
      if (written[slot] >= 0 && session[written[slot]] === own && isBefore(older, written[slot]))
        found.written ??= { link, newer: written[slot] };
      if (seenBy[slot] === own && isBefore(older, seen[slot])) found.read ??= { link, newer: seen[slot] };
      if (seenBy[slot] !== own || invoke[older] > invoke[seen[slot]]) seen[slot] = older;
      seenBy[slot] = own;
    }
    for (let i = first[operation]; i < first[operation + 1]; i++)
      if (kind[i] === ACCESS.write && cellOf[i] < log.keys) written[own * stride + cellOf[i]] = operation;
  }
  return found;
}

/** Counts the occurrences of STORE_NEEDS. A key that never got another value than its initial one shows nothing. */
export function countComparisons(links: StoreLinks): Record<ClientGuarantee, number> {
  const { log, source, access } = links;
  const { first, kind, version, keyOf, session } = log;
  const { order, slots, stride } = planWalk(log);
  /** For each slot: the latest session that wrote its key, and that saw a write of it. */
  const [writtenBy, seenBy] = [0, 1].map(() => new Int32Array(slots).fill(-1));
  const [hasWritten, hasObserved] = [0, 1].map(() => new Uint8Array(log.sessions));
  const isChanged = new Uint8Array(log.keys);
  for (let i = 0; i < kind.length; i++)
    if (kind[i] !== ACCESS.read && (kind[i] !== ACCESS.write || !log.isStartValue(version[i])))
      isChanged[keyOf[version[i]]] = 1;
  let ownReads = 0;
  let repeatedReads = 0;
  let secondWrites = 0;
  let writesAfterReads = 0;
  let observations = 0;
  for (const operation of order) {
    const own = session[operation];
    let link = links.first[operation];
    for (let i = first[operation]; i < first[operation + 1]; i++) {
      const slot = own * stride + keyOf[version[i]];
      if (isChanged[keyOf[version[i]]] === 0) continue;
      if (kind[i] !== ACCESS.read) {
        secondWrites += hasWritten[own];
        writesAfterReads += hasObserved[own];
        hasWritten[own] = 1;
        writtenBy[slot] = own;
        continue;
      }
      if (log.end[operation] < 0) continue;
      if (writtenBy[slot] === own) ownReads++;
      if (seenBy[slot] === own) repeatedReads++;
      for (; link < links.first[operation + 1] && access[link] <= i; link++) {
        if (source[link] === FROM_START || isChanged[keyOf[version[access[link]]]] === 0) continue;
        hasObserved[own] = 1;
        seenBy[slot] = own;
        observations++;
      }
    }
  }
  return {
    'read-your-writes': ownReads,
    'monotonic-reads': repeatedReads,
    'monotonic-writes': observations > 0 ? secondWrites : 0,
    'writes-follow-reads': writesAfterReads,
    'causal-order': observations + ownReads,
  };
}
