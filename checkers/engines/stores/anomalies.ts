/**
 * Decides which guarantees a stale read violates. Causal consistency forbids them all. A session guarantee (Terry et al.,
 * 1994) forbids those in which the missing write reaches the read by one kind of chain:
 *
 *     read-your-writes      the reader wrote it
 *     monotonic-reads       the reader read it
 *     monotonic-writes      the reader read a later write of the same session
 *     writes-follow-reads   the reader read a write of a session that had read it
 *
 * The last two describe the state of one replica, so both reads must have gone to the same node, as far as that is known.
 *
 * A link joins a read to the write that it returned, which is the link's source. An operation is named by its position in a
 * topological order of the causal graph, so of two operations in one session, the later has the higher position:
 *
 *     0  c1: write x = 1
 *     1  c1: write y = 1
 *     2  c2: read y = 1       link 0, with source 1
 *     3  c2: read x = 0       link 1, with source FROM_START
 *
 * stale-reads.ts reports `link` 1, `reader` 3 and the missed writes `newer` [0]. This file then looks for each guarantee's chain.
 * c2 has neither written nor read x before, so the first two hold. But by link 0 it has read a later write of c1. That violates
 * monotonic-writes, with the chain [0].
 */

import type { WorkLeft } from '../../base/search-budget.js';
import { firstAboveIn } from '../../evidence/stores/columns.js';
import { ACCESS, FROM_START } from '../../evidence/stores/log.js';
import { findChain, indexReaders, type LinkChain, MAP_COST, readerOf, type StoreGraph } from './causal-graph.js';
import { createStaleReadSearch } from './stale-reads.js';

type SessionGuarantee = 'read-your-writes' | 'monotonic-reads' | 'monotonic-writes' | 'writes-follow-reads';
export type ClientGuarantee = SessionGuarantee | 'causal-order';

/** The rule of each guarantee for each kind of anomaly. */
export const CLIENT_RULES: Readonly<Record<ClientGuarantee, { stale: string; reordered?: string }>> = {
  'read-your-writes': { stale: 'stale-read' },
  'monotonic-reads': { stale: 'went-back' },
  'monotonic-writes': { stale: 'elsewhere', reordered: 'order' },
  'writes-follow-reads': { stale: 'elsewhere', reordered: 'order' },
  'causal-order': { stale: 'stale-read', reordered: 'write-order' },
};

/** The read of `link` shows the link's source as the later one of two writes, although `newer` follows it causally. */
export interface StoreAnomaly {
  /** `stale`: the read must reflect `newer`. `reordered`: a replica has applied both writes, in the wrong order. */
  is: 'stale' | 'reordered';
  link: number;
  /** The position of a write. */
  newer: number;
  /** The chain from `newer` to the read. */
  chain: LinkChain;
}

/** Returns the node that served an operation, in any encoding. */
export type NodeOfOperation = (operation: number) => unknown;

/** Returns the anomaly if a guarantee forbids this stale read. `newer` are the writes that it misses: all of one session, in order. */
type ReadCheck = (link: number, reader: number, newer: Int32Array) => Omit<StoreAnomaly, 'link'> | undefined;

/** Returns a function that lists up to `max` anomalies, one for each read. The list is incomplete if the limit is exceeded. */
export function createAnomalySearch(graph: StoreGraph, nodeOf: NodeOfOperation) {
  const searchStaleReads = createStaleReadSearch(graph);
  const observations = createObservations(graph, nodeOf);
  return (guarantee: ClientGuarantee, max: number, limit: WorkLeft): StoreAnomaly[] => {
    const checkRead = createReadChecks(graph, observations, limit)[guarantee];
    const byReader = new Map<number, StoreAnomaly>();
    searchStaleReads(limit, (link, reader, newer) => {
      limit.steps -= MAP_COST;
      const anomaly = byReader.has(reader) ? undefined : checkRead(link, reader, newer);
      if (anomaly !== undefined) byReader.set(reader, { ...anomaly, link });
      return byReader.size >= max;
    });
    /** Whether the guarantee requires that replicas apply `older` before `newer`. The last case is writes-follow-reads. */
    const isForbidden = (older: number, newer: number): boolean => {
      if (guarantee === 'monotonic-writes') return graph.session[older] === graph.session[newer];
      if (guarantee === 'causal-order') return findChain(graph, older, newer, limit) !== undefined;
      return observations.findRead(older, newer, limit) !== undefined;
    };
    const isAboutWrites = guarantee !== 'read-your-writes' && guarantee !== 'monotonic-reads';
    const reordered = isAboutWrites ? findReorderedAppends(graph, isForbidden, max - byReader.size, limit) : [];
    return [...byReader.values(), ...reordered];
  };
}

function createReadChecks(
  graph: StoreGraph,
  observations: Observations,
  limit: WorkLeft,
): Record<ClientGuarantee, ReadCheck> {
  const { session, source, links } = graph;
  const keyOf = (link: number) => links.log.keyOf[links.log.version[links.access[link]]];
  /** Whether the session of `upTo` had read the write by that position. */
  const hasRead = (write: number, upTo: number) => observations.findRead(write, upTo, limit) !== undefined;

  /** Finds an earlier read of the same key in the session, which returned one of the writes. */
  function findEarlierRead(link: number, reader: number, writes: Int32Array, accepts?: (earlier: number) => boolean) {
    const isMatch = (earlier: number) =>
      keyOf(earlier) === keyOf(link) &&
      links.access[earlier] !== links.access[link] &&
      earlier < link &&
      (accepts?.(earlier) ?? true);
    for (const write of writes) {
      const earlier = observations.findRead(write, reader, limit, isMatch);
      if (earlier !== undefined) return { newer: write, chain: [earlier] };
    }
    return undefined;
  }

  /** Finds a read which shows that the reader's node had applied one of the writes before the link's source. */
  function findReordering(link: number, reader: number, writes: Int32Array) {
    const found = findEarlierRead(link, reader, writes, (earlier) => observations.isAtSameNode(earlier, reader));
    return found && { is: 'reordered' as const, ...found };
  }

  return {
    'causal-order'(_, reader, newer) {
      return { is: 'stale', newer: newer.at(-1)!, chain: findChain(graph, newer.at(-1)!, reader, limit)! };
    },
    // A replica may apply another session's write late, over the client's own. The read is certainly stale only if the
    // client had overwritten that very value.
    'read-your-writes'(link, reader, newer) {
      const older = source[link];
      const own = newer.at(-1)!;
      if (session[own] !== session[reader]) return undefined;
      const isOverwritten = older === FROM_START || session[older] === session[own] || hasRead(older, own);
      return isOverwritten ? { is: 'stale', newer: own, chain: [] } : undefined;
    },
    'monotonic-reads'(link, reader, newer) {
      const found = findEarlierRead(link, reader, newer);
      return found && { is: 'stale', ...found };
    },
    'monotonic-writes'(link, reader, newer) {
      const missed = newer[0];
      const writer = session[missed];
      // The reader has seen a later write of the same session at this node, so the node must have the missed one.
      const seen = observations.findLatest(reader, writer);
      if (seen !== undefined && source[seen] > missed) return { is: 'stale', newer: missed, chain: [seen] };
      // Or the node has applied two writes of that session in reverse.
      const isSameSession = source[link] !== FROM_START && session[source[link]] === writer;
      return isSameSession ? findReordering(link, reader, newer) : undefined;
    },
    'writes-follow-reads'(link, reader, newer) {
      // Some session read a missed write and then wrote, and the reader has seen that second write at this node.
      for (const missed of newer) {
        for (const read of observations.readersOf(missed, reader)) {
          limit.steps -= MAP_COST;
          const readAt = readerOf(graph, read);
          const seen = observations.findLatest(reader, session[readAt]);
          if (seen !== undefined && source[seen] >= readAt) return { is: 'stale', newer: missed, chain: [read, seen] };
        }
      }
      // Or a session read the returned write and then overwrote it, and the node has applied the two in reverse.
      if (source[link] === FROM_START) return undefined;
      const writesAfterReading = newer.filter((write) => hasRead(source[link], write));
      return findReordering(link, reader, writesAfterReading);
    },
  };
}

type Observations = ReturnType<typeof createObservations>;

/** Answers what a session has read. Its indexes are built on first use, because a correct log needs none. */
function createObservations(graph: StoreGraph, nodeOf: NodeOfOperation) {
  const { links, operation, session, source } = graph;
  let readers: ReturnType<typeof indexReaders> | undefined;
  /** Returns the links whose source is the write, as far as the position `upTo`. */
  const readersOf = (write: number, upTo: number) => (readers ??= indexReaders(graph))(write, upTo);
  /**
   * `progress[reading session].get(node).get(writing session)` lists the reads that returned a later write than all before them:
   * their positions in `at`, and their links.
   */
  let progress: Map<unknown, Map<number, { at: number[]; links: number[] }>>[] | undefined;

  function indexProgress(): NonNullable<typeof progress> {
    const index: NonNullable<typeof progress> = Array.from({ length: links.log.sessions }, () => new Map());
    for (let at = 0; at < operation.length; at++) {
      for (let link = links.first[operation[at]]; link < links.first[operation[at] + 1]; link++) {
        if (source[link] < 0) continue;
        const bySession = index[session[at]].getOrInsertComputed(nodeOf(operation[at]), () => new Map());
        const reads = bySession.getOrInsertComputed(session[source[link]], () => ({ at: [], links: [] }));
        const isLaterWrite = reads.links.length === 0 || source[link] > source[reads.links.at(-1)!];
        if (!isLaterWrite) continue;
        reads.at.push(at);
        reads.links.push(link);
      }
    }
    return index;
  }

  return {
    readersOf,
    isAtSameNode: (link: number, at: number) => nodeOf(operation[readerOf(graph, link)]) === nodeOf(operation[at]),
    /** Finds a link by which the session of `upTo` had read from a write by then. */
    findRead(write: number, upTo: number, limit: WorkLeft, accepts?: (link: number) => boolean): number | undefined {
      const all = readersOf(write, upTo);
      limit.steps -= MAP_COST + all.length;
      return all.find((link) => session[readerOf(graph, link)] === session[upTo] && (accepts?.(link) ?? true));
    },
    /** Finds the link to the latest write of `writer` that the reader's session has read at the reader's node. */
    findLatest(reader: number, writer: number): number | undefined {
      progress ??= indexProgress();
      const reads = progress[session[reader]].get(nodeOf(operation[reader]))?.get(writer);
      if (reads === undefined) return undefined;
      const readsSoFar = firstAboveIn(reads.at, 0, reads.at.length, reader);
      return reads.links[readsSoFar - 1];
    },
  };
}

/**
 * Finds reads of a list whose elements are in a forbidden order. Such a read has one link for each element, in the order of the list.
 * If their sources are at the positions 2, 7 and 5, only the pair of 7 and 5 is tested: a write never causally precedes one at a
 * lower position.
 */
function findReorderedAppends(
  { links, operation, source }: StoreGraph,
  isForbidden: (older: number, newer: number) => boolean,
  max: number,
  limit: WorkLeft,
): StoreAnomaly[] {
  const { log, access, cell } = links;
  const isList = new Uint8Array(log.keys);
  for (let i = 0; i < log.kind.length; i++) if (log.kind[i] === ACCESS.append) isList[log.keyOf[log.version[i]]] = 1;
  if (!isList.includes(1)) return [];
  const anomalies: StoreAnomaly[] = [];
  /** For each write: the later ones that were tested against it. Many reads show the same pair. */
  const tested = new Map<number, number[]>();
  /** For each link: the highest source among the links of its read, up to this one. */
  const latest = new Int32Array(source.length);
  let firstOfRead = 0;
  for (let link = 0; link < source.length && anomalies.length < max && limit.steps >= 0; link++) {
    if (access[link] !== access[firstOfRead]) firstOfRead = link;
    const older = source[link];
    latest[link] = Math.max(older, link > firstOfRead ? latest[link - 1] : -1);
    const isBehindLaterWrite = older >= 0 && older < latest[link];
    if (!isBehindLaterWrite) continue;
    // A link to a cell beyond the keys stands for an element that the read lacks.
    const isListElement = cell[link] < log.keys && isList[cell[link]] !== 0;
    if (!isListElement) continue;
    const known = tested.getOrInsertComputed(operation[older], () => []);
    // Walk back through the list while later writes remain in it.
    for (let earlier = link - 1; earlier >= firstOfRead && latest[earlier] > older; earlier--) {
      const newer = source[earlier];
      limit.steps -= 1 + known.length;
      if (newer <= older || known.includes(newer)) continue;
      known.push(newer);
      if (!isForbidden(older, newer)) continue;
      anomalies.push({ is: 'reordered', link, newer, chain: [earlier] });
      break;
    }
  }
  return anomalies;
}
