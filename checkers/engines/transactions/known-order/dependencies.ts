/**
 * A run is a sequence of a key's versions whose order is known. The first is the key's ordered prefix, and the unordered runs
 * follow it in an unknown order (version-index.ts). `order` lists the versions of all keys, and `run[i]` is the index at which the
 * run of `order[i]` starts. A version's author is the committed transaction that wrote it, or -1 if that is unknown. Edges skip
 * such versions. A helper is a vertex that stands for several transactions, so that one edge into it replaces an edge to each.
 *
 * A position is an index into `order`. Key k has the positions from `first[k]` up to `first[k + 1]`, and its ordered prefix ends
 * before `orderedEnd[k]`. For one key, with a to e as transactions:
 *
 *     position        0   1   2  |  3   4  |  5        the ordered prefix, and two unordered runs
 *     author          a  -1   b  |  c   d  |  e
 *     nextAuthorAt    2   2  -1  |  4  -1  | -1
 *
 * That gives a -ww-> b and c -ww-> d, and through a helper b -ww-> c and b -ww-> e. A reader of position 0 gets an rw edge to b,
 * and a reader of position 2 gets rw edges to c and e. No edge orders c and e.
 */

import { MICRO_OP, type Transactions } from '../../../../src/history/transactions/model.js';
import { NO_EXTERNAL_READ } from '../../../../src/history/transactions/structure.js';
import {
  buildDependencyGraph,
  type DependencyGraph,
  EDGE_TYPE,
  type EdgeEnumerator,
} from '../graph/dependency-graph.js';
import type { VersionIndex } from './version-index.js';

/**
 * Builds the dependency graph (Adya 1999), including session order. Each micro-operation adds at most three edges:
 * between the writers of adjacent versions, from writer to reader, and from reader to the writer of the next version.
 *
 * A key's unordered runs follow its ordered prefix in an unknown order. A transaction that read the last ordered
 * version precedes all of them except its own. Two chains of helpers per key, one forward and one backward, keep the
 * number of edges linear. If that reader also wrote the key, snapshot isolation requires it to commit before the other
 * writers begin, because it did not see their writes. Its edges are then also `sw`.
 *
 *     a wrote x = 1, b read it, c wrote x = 2         a -wr-> b, a -ww-> c, b -rw-> c
 *     then d and e wrote x, and neither was read      c -ww-> helper, which leads to d and e
 */
export function buildKnownOrderGraph(index: VersionIndex, unordered: UnorderedRuns): DependencyGraph {
  const { transactions } = index;
  const visit: EdgeEnumerator = (edge) => {
    visitVersions(index, unordered, edge);
    visitReads(index, unordered, edge);
    visitSessions(transactions, index.committed, edge);
    for (let k = 0; k < transactions.keys; k++) visitHelpers(unordered, k, edge);
  };
  return buildDependencyGraph(transactions.count + unordered.helpers, transactions.count, visit);
}

type EdgeSink = Parameters<EdgeEnumerator>[0];

/** The first writers of key k's unordered runs are author[first[k] .. first[k + 1]), in ascending order. */
export interface UnorderedRuns {
  first: Int32Array;
  author: Int32Array;
  /** For each key, its first helper vertex, or -1 if it has at most one unordered run. */
  helper: Int32Array;
  helpers: number;
  /** For each position in the version order, the next position in the same run that has a different author, or -1. */
  nextAuthorAt: Int32Array;
  /** For each key, the last known author in the ordered prefix, or -1. */
  lastOrderedAuthor: Int32Array;
  /** For each key, the first position in the ordered prefix that has a known author, or -1. */
  firstAuthoredAt: Int32Array;
}

export function findUnorderedRuns({
  transactions,
  order,
  first,
  orderedEnd,
  run,
  author,
}: VersionIndex): UnorderedRuns {
  const { keys, count } = transactions;
  const firstRun = new Int32Array(keys + 1);
  const authors: number[] = [];
  const helper = new Int32Array(keys).fill(-1);
  const lastOrderedAuthor = new Int32Array(keys).fill(-1);
  const firstAuthoredAt = new Int32Array(keys).fill(-1);
  const nextAuthorAt = new Int32Array(order.length).fill(-1);
  const authorAt = (position: number) => author[order[position]!]!;

  /** Fills in `nextAuthorAt`, `lastOrderedAuthor` and `firstAuthoredAt` for a key, in one backward scan. */
  function linkAuthors(k: number): void {
    /** The nearest later position in the same run that has an author. */
    let nextAuthored = -1;
    for (let i = first[k + 1]! - 1; i >= first[k]!; i--) {
      const isLastOfEarlierRun = i + 1 < first[k + 1]! && run[i + 1] !== run[i];
      if (isLastOfEarlierRun) nextAuthored = -1;
      const writerTx = authorAt(i);
      const isSameAuthorNext = nextAuthored >= 0 && authorAt(nextAuthored) === writerTx;
      nextAuthorAt[i] = isSameAuthorNext ? nextAuthorAt[nextAuthored]! : nextAuthored;
      if (writerTx < 0) continue;
      nextAuthored = i;
      if (i >= orderedEnd[k]!) continue;
      if (lastOrderedAuthor[k]! < 0) lastOrderedAuthor[k] = writerTx;
      firstAuthoredAt[k] = i;
    }
  }

  /** Returns the first known author of the run that starts at this position, or -1. */
  function firstAuthorOfRun(start: number): number {
    if (authorAt(start) >= 0) return authorAt(start);
    return nextAuthorAt[start]! >= 0 ? authorAt(nextAuthorAt[start]!) : -1;
  }

  /** Appends the first authors of a key's unordered runs to `authors`, in ascending order and each once. */
  function addRunAuthors(k: number): void {
    const runAuthors: number[] = [];
    for (let i = orderedEnd[k]!; i < first[k + 1]!; i++) {
      const startsRun = run[i] === i;
      if (!startsRun) continue;
      const writerTx = firstAuthorOfRun(i);
      // The last ordered author gets an edge to all of these, which must not lead back to itself.
      if (writerTx >= 0 && writerTx !== lastOrderedAuthor[k]) runAuthors.push(writerTx);
    }
    runAuthors.sort((a, b) => a - b);
    for (const [i, writerTx] of runAuthors.entries())
      if (i === 0 || runAuthors[i - 1] !== writerTx) authors.push(writerTx);
  }

  let helpers = 0;
  for (let k = 0; k < keys; k++) {
    linkAuthors(k);
    addRunAuthors(k);
    firstRun[k + 1] = authors.length;
    const runs = firstRun[k + 1]! - firstRun[k]!;
    // A single run is reached by a direct edge. Otherwise each has a helper in both chains.
    if (runs < 2) continue;
    helper[k] = count + helpers;
    helpers += runs * 2;
  }
  return {
    first: firstRun,
    author: Int32Array.from(authors),
    helper,
    helpers,
    nextAuthorAt,
    lastOrderedAuthor,
    firstAuthoredAt,
  };
}

/** Adds ww edges between the authors of adjacent versions. */
function visitVersions(
  { transactions, order, first, orderedEnd, run, author }: VersionIndex,
  unordered: UnorderedRuns,
  edge: EdgeSink,
): void {
  for (let k = 0; k < transactions.keys; k++) {
    let previous = -1;
    for (let i = first[k]!; i < first[k + 1]!; i++) {
      if (i > first[k]! && run[i] !== run[i - 1]) previous = -1;
      const writerTx = author[order[i]!]!;
      if (writerTx < 0) continue;
      if (previous >= 0 && previous !== writerTx) edge(previous, writerTx, EDGE_TYPE.ww);
      previous = writerTx;
    }
    if (unordered.lastOrderedAuthor[k]! >= 0 && orderedEnd[k]! < first[k + 1]!)
      addEdgesToUnorderedRuns(unordered, k, unordered.lastOrderedAuthor[k]!, -1, EDGE_TYPE.ww, edge);
  }
}

/** Adds wr edges from author to reader, and rw edges from reader to the author of the next version. */
function visitReads(index: VersionIndex, unordered: UnorderedRuns, edge: EdgeSink): void {
  const { transactions, author, source, order, orderedEnd, position, version } = index;
  const { count, first, micro, key } = transactions;
  /** For each key k, the unordered run that the transaction `ownRunOwner[k]` starts. That saves clearing it for each transaction. */
  const ownRun = new Int32Array(transactions.keys);
  const ownRunOwner = new Int32Array(transactions.keys).fill(-1);
  for (let t = 0; t < count; t++) {
    let hasRecordedOwnRuns = false;
    for (let op = first[t]!; op < first[t + 1]!; op++) {
      // The version that was read. Any other negative number stands for the initial state, which precedes all positions.
      const v = source[op]!;
      if (v === NO_EXTERNAL_READ) continue;
      const k = key[op]!;
      const writerTx = v >= 0 ? author[v]! : -1;
      if (writerTx >= 0 && writerTx !== t) edge(writerTx, t, EDGE_TYPE.wr);

      // The reader precedes the next author in the same run.
      const readAt = v >= 0 ? position[v]! : -1;
      const nextAt = v >= 0 ? unordered.nextAuthorAt[readAt]! : unordered.firstAuthoredAt[k]!;
      if (nextAt >= 0) {
        const overwriter = author[order[nextAt]!]!;
        if (overwriter !== t) edge(t, overwriter, EDGE_TYPE.rw);
        continue;
      }

      // At the end of the ordered prefix, it precedes the unordered runs. At the end of another run, nothing is known to follow.
      const hasUnorderedRuns = unordered.first[k + 1]! > unordered.first[k]!;
      const isInOrderedPrefix = readAt < orderedEnd[k]!;
      if (!hasUnorderedRuns || !isInOrderedPrefix) continue;
      if (!hasRecordedOwnRuns) recordOwnRuns(t);
      hasRecordedOwnRuns = true;
      addEdgesToUnorderedRuns(unordered, k, t, ownRunOwner[k] === t ? ownRun[k]! : -1, EDGE_TYPE.rw, edge);
    }
  }

  /** Notes the unordered runs that t starts, because an edge to one of those would lead from t to itself. */
  function recordOwnRuns(t: number): void {
    for (let op = first[t]!; op < first[t + 1]!; op++) {
      if (micro[op] !== MICRO_OP.write) continue;
      const k = key[op]!;
      if (ownRunOwner[k] === t) continue;
      const isInOrderedPrefix = version[op]! >= 0 && position[version[op]!]! < orderedEnd[k]!;
      if (isInOrderedPrefix) continue;
      const run = runOf(unordered, k, t);
      if (run < 0) continue;
      ownRunOwner[k] = t;
      ownRun[k] = run;
    }
  }
}

/** Finds the unordered run of key k that transaction t starts, by binary search. Returns -1 if there is none. */
function runOf({ first, author }: UnorderedRuns, k: number, t: number): number {
  let low = first[k]!;
  let high = first[k + 1]!;
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (author[middle]! < t) low = middle + 1;
    else high = middle;
  }
  return low < first[k + 1]! && author[low] === t ? low - first[k]! : -1;
}

/** Adds edges from t to the first writer of each unordered run of key k, except `ownRun` (-1 if t starts none). */
function addEdgesToUnorderedRuns(
  unordered: UnorderedRuns,
  k: number,
  t: number,
  ownRun: number,
  type: number,
  edge: EdgeSink,
): void {
  const from = unordered.first[k]!;
  const runs = unordered.first[k + 1]! - from;
  const helper = unordered.helper[k]!;
  const kind = ownRun >= 0 ? type | EDGE_TYPE.sw : type;
  if (runs === 0) return;
  if (helper < 0) {
    if (unordered.author[from] !== t) edge(t, unordered.author[from]!, kind);
  } else if (ownRun < 0) edge(t, helper, kind);
  else {
    // The forward chain leads to the runs after its own, and the backward chain to those before.
    if (ownRun + 1 < runs) edge(t, helper + ownRun + 1, kind);
    if (ownRun > 0) edge(t, helper + runs + ownRun - 1, kind);
  }
}

/** Helper i leads to run i and all later runs. Helper `runs + i` leads to run i and all earlier runs. */
function visitHelpers({ first, author, helper }: UnorderedRuns, k: number, edge: EdgeSink): void {
  const from = first[k]!;
  const runs = first[k + 1]! - from;
  const at = helper[k]!;
  if (at < 0) return;
  for (let i = 0; i < runs; i++) {
    edge(at + i, author[from + i]!, EDGE_TYPE.help);
    edge(at + runs + i, author[from + i]!, EDGE_TYPE.help);
    if (i + 1 < runs) edge(at + i, at + i + 1, EDGE_TYPE.help);
    if (i > 0) edge(at + runs + i, at + runs + i - 1, EDGE_TYPE.help);
  }
}

/** Adds a session edge from each committed transaction to the next committed one of its session. */
function visitSessions({ count, session, sessions }: Transactions, committed: Uint8Array, edge: EdgeSink): void {
  const last = new Int32Array(sessions).fill(-1);
  for (let t = 0; t < count; t++) {
    if (committed[t] === 0) continue;
    const s = session[t]!;
    if (last[s]! >= 0) edge(last[s]!, t, EDGE_TYPE.so);
    last[s] = t;
  }
}
