/**
 * A link joins a read to the write that it returned. That write's operation is the link's source, and the read's operation is its
 * reader. The links of operation i are `[first[i], first[i + 1])`. A negative source stands for the initial value (FROM_START), or
 * for a read that several writes may explain (UNRESOLVED).
 */

import type { WorkLeft } from '../../base/search-budget.js';
import { firstAboveIn, sortIntoBuckets } from '../../evidence/stores/columns.js';
import type { StoreLinks } from '../../evidence/stores/links.js';

/**
 * The causal order of a store's operations: an operation follows the earlier ones of its session, and those that it read
 * from. A position is an operation's index in a topological order that stays close to the order of completion.
 */
export interface StoreGraph {
  links: StoreLinks;
  /** For each position: its operation, its session, and the previous position of that session or -1. */
  operation: Int32Array;
  session: Int32Array;
  previous: Int32Array;
  /** For each operation: its position. */
  position: Int32Array;
  /** For each link: the position of its source, or FROM_START or UNRESOLVED. */
  source: Int32Array;
}

/** Links in causal order. The source of each is in the session of the previous link's reader, at or after that reader. */
export type LinkChain = number[];

/** `sources` has the operation that each link read from. Returns a cycle if the causal order has one. */
export function buildStoreGraph(links: StoreLinks, sources: Int32Array): StoreGraph | { cycle: LinkChain } {
  const { log, first } = links;
  const { count } = log;
  const before = new Int32Array(count);
  const last = new Int32Array(log.sessions).fill(-1);
  for (let i = 0; i < count; i++) {
    before[i] = last[log.session[i]];
    last[log.session[i]] = i;
  }
  const UNVISITED = -1;
  const OPEN = -2;
  const position = new Int32Array(count).fill(UNVISITED);
  const operation = new Int32Array(count);
  /** The depth-first path, and the link that each of its operations follows. `first[i] - 1` stands for session order. */
  const path: number[] = [];
  const following: number[] = [];
  let placed = 0;
  function open(i: number): void {
    position[i] = OPEN;
    path.push(i);
    following.push(first[i] - 2);
  }
  for (let root = 0; root < count; root++) {
    if (position[root] === UNVISITED) open(root);
    while (path.length > 0) {
      const i = path[path.length - 1];
      const link = ++following[path.length - 1];
      if (link === first[i + 1]) {
        position[i] = placed;
        operation[placed++] = i;
        path.pop();
        following.pop();
        continue;
      }
      const earlier = link < first[i] ? before[i] : sources[link];
      if (earlier < 0 || position[earlier] >= 0) continue;
      if (position[earlier] === UNVISITED) open(earlier);
      else {
        const start = path.indexOf(earlier);
        return { cycle: following.filter((one, depth) => depth >= start && one >= first[path[depth]]).reverse() };
      }
    }
  }
  const toPosition = (i: number) => (i < 0 ? i : position[i]);
  return {
    links,
    operation,
    position,
    session: operation.map((i) => log.session[i]),
    previous: operation.map((i) => toPosition(before[i])),
    source: sources.map(toPosition),
  };
}

export function readerOf({ links, position }: StoreGraph, link: number): number {
  return position[links.owner[links.access[link]]];
}

/** Returns the chain with the fewest links that leads from one position to a later one, or undefined if there is none. */
export function findChain(graph: StoreGraph, from: number, to: number, limit: WorkLeft): LinkChain | undefined {
  const { links, operation, session, previous, source } = graph;
  /** For each visited position: the first link of its chain to `to`, or -1 if session order leads there. */
  const next = new Map<number, number>();
  const queue: [at: number, link: number][] = [[to, -1]];
  for (const [start, via] of queue) {
    if (session[start] === session[from]) {
      const chain: LinkChain = [];
      for (let link = via; link >= 0; link = next.get(readerOf(graph, link))!) chain.push(link);
      return chain;
    }
    for (let at = start; at > from && !next.has(at); at = previous[at]) {
      next.set(at, via);
      const low = links.first[operation[at]];
      const high = links.first[operation[at] + 1];
      limit.steps -= MAP_COST + high - low;
      for (let link = low; link < high; link++) if (source[link] >= from) queue.push([source[link], link]);
    }
  }
  return undefined;
}

/** A step visits an operation or a link. An access to a hash table is worth this many. */
export const MAP_COST = 20;

/** Returns a function that lists the links which read from a position, up to those of a given reader. */
export function indexReaders(graph: StoreGraph): (write: number, upTo: number) => Int32Array {
  const { source, operation } = graph;
  const readers = source.map((_, link) => readerOf(graph, link));
  const { first, members } = sortIntoBuckets(
    source,
    operation.length,
    sortIntoBuckets(readers, operation.length).members,
  );
  const positions = members.map((link) => readers[link]);
  return (write, upTo) => members.subarray(first[write], firstAboveIn(positions, first[write], first[write + 1], upTo));
}
