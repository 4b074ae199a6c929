import type { ClientGuarantee } from './anomalies.js';
import { sortIntoBuckets } from './columns.js';
import type { StoreLinks } from './links.js';
import { ACCESS, FROM_START } from './log.js';

/** What a history must contain, or else no store could have violated the guarantee in it. */
export const STORE_NEEDS: Readonly<Record<ClientGuarantee, string>> = {
  'read-your-writes': 'a client that reads a key after it has written it',
  'monotonic-reads': 'a client that reads a key again after it has seen a write of it',
  'monotonic-writes': 'a client that writes twice, and a read that returns a write',
  'writes-follow-reads': 'a client that writes after it has read a write',
  'causal-order': 'a read that returns a write, or that follows a write of its client',
};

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
  /** For each key: the newest write that the current session has made, or read. Entries of earlier sessions are ignored. */
  const [written, seen, seenBy] = [0, 1, 2].map(() => new Int32Array(log.keys).fill(-1));
  for (const operation of sortIntoBuckets(session, log.sessions).members) {
    const own = session[operation];
    for (let link = links.first[operation]; link < links.first[operation + 1]; link++) {
      const key = links.cell[link];
      const older = source[link];
      if (older < 0 || key >= log.keys || links.hasElements(key)) continue;
      const isBefore = (newer: number) => end[older] >= 0 && end[older] < invoke[newer];
      if (written[key] >= 0 && session[written[key]] === own && isBefore(written[key]))
        found.written ??= { link, newer: written[key] };
      if (seenBy[key] === own && isBefore(seen[key])) found.read ??= { link, newer: seen[key] };
      if (seenBy[key] !== own || invoke[older] > invoke[seen[key]]) seen[key] = older;
      seenBy[key] = own;
    }
    for (let i = first[operation]; i < first[operation + 1]; i++)
      if (kind[i] === ACCESS.write) written[cellOf[i]] = operation;
  }
  return found;
}

/** Counts the occurrences of STORE_NEEDS. */
export function countComparisons(links: StoreLinks): Record<ClientGuarantee, number> {
  const { log, source, access } = links;
  const { first, kind, version, keyOf, session } = log;
  /** For each key: the latest session that wrote it, and that saw a write of it. */
  const [writtenBy, seenBy] = [0, 1].map(() => new Int32Array(log.keys).fill(-1));
  let lastWriter = -1;
  let lastObserver = -1;
  let ownReads = 0;
  let repeatedReads = 0;
  let secondWrites = 0;
  let writesAfterReads = 0;
  let observations = 0;
  for (const operation of sortIntoBuckets(session, log.sessions).members) {
    const own = session[operation];
    let link = links.first[operation];
    for (let i = first[operation]; i < first[operation + 1]; i++) {
      const key = keyOf[version[i]];
      if (kind[i] !== ACCESS.read) {
        if (lastWriter === own) secondWrites++;
        if (lastObserver === own) writesAfterReads++;
        lastWriter = writtenBy[key] = own;
        continue;
      }
      if (log.end[operation] < 0) continue;
      if (writtenBy[key] === own) ownReads++;
      if (seenBy[key] === own) repeatedReads++;
      for (; link < links.first[operation + 1] && access[link] <= i; link++) {
        if (source[link] === FROM_START) continue;
        lastObserver = seenBy[key] = own;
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
