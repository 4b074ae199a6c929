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
  /** A position. */
  newer: number;
  /** The chain from `newer` to the read. */
  chain: LinkChain;
}

/** Returns the node that served an operation, in any encoding. */
export type NodeOfOperation = (operation: number) => unknown;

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
      const seen = observations.findLatest(reader, session[newer[0]]);
      if (seen !== undefined && source[seen] > newer[0]) return { is: 'stale', newer: newer[0], chain: [seen] };
      const isSameSession = source[link] !== FROM_START && session[source[link]] === session[newer[0]];
      return isSameSession ? findReordering(link, reader, newer) : undefined;
    },
    'writes-follow-reads'(link, reader, newer) {
      for (const write of newer) {
        for (const read of observations.readersOf(write, reader)) {
          limit.steps -= MAP_COST;
          const at = readerOf(graph, read);
          const seen = observations.findLatest(reader, session[at]);
          if (seen !== undefined && source[seen] >= at) return { is: 'stale', newer: write, chain: [read, seen] };
        }
      }
      if (source[link] === FROM_START) return undefined;
      const followers = newer.filter((write) => hasRead(source[link], write));
      return findReordering(link, reader, followers);
    },
  };
}

type Observations = ReturnType<typeof createObservations>;

/** Answers what a session has read. Its indexes are built on first use, because a correct log needs none. */
function createObservations(graph: StoreGraph, nodeOf: NodeOfOperation) {
  const { links, operation, session, source } = graph;
  let readers: ReturnType<typeof indexReaders> | undefined;
  const readersOf = (write: number, upTo: number) => (readers ??= indexReaders(graph))(write, upTo);
  /** By session, node and the session that was read from: the reads that returned a later write than all before them. */
  let progress: Map<unknown, Map<number, { at: number[]; links: number[] }>>[] | undefined;

  function indexProgress(): NonNullable<typeof progress> {
    const index: NonNullable<typeof progress> = Array.from({ length: links.log.sessions }, () => new Map());
    for (let at = 0; at < operation.length; at++) {
      for (let link = links.first[operation[at]]; link < links.first[operation[at] + 1]; link++) {
        if (source[link] < 0) continue;
        const bySession = index[session[at]].getOrInsertComputed(nodeOf(operation[at]), () => new Map());
        const reads = bySession.getOrInsertComputed(session[source[link]], () => ({ at: [], links: [] }));
        if (reads.links.length > 0 && source[reads.links.at(-1)!] >= source[link]) continue;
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
      const reads = (progress ??= indexProgress())[session[reader]].get(nodeOf(operation[reader]))?.get(writer);
      return reads?.links[firstAboveIn(reads.at, 0, reads.at.length, reader) - 1];
    },
  };
}

/** Finds lists that have an element behind one that must follow it. Only pairs against the topological order can be such. */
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
  /** For each write: the later ones that were tested against it. */
  const tested = new Map<number, number[]>();
  /** For each link: the latest source of its read so far. */
  const latest = new Int32Array(source.length);
  for (let link = 0, begin = 0; link < source.length && anomalies.length < max && limit.steps >= 0; link++) {
    if (access[link] !== access[begin]) begin = link;
    const older = source[link];
    latest[link] = Math.max(older, link > begin ? latest[link - 1] : -1);
    if (older < 0 || older === latest[link] || cell[link] >= log.keys || isList[cell[link]] === 0) continue;
    const known = tested.getOrInsertComputed(operation[older], () => []);
    for (let earlier = link - 1; earlier >= begin && latest[earlier] > older; earlier--) {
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
