import { MICRO_OP, type Transactions } from '../../../src/history/transactions/model.js';
import { NO_EXTERNAL_READ } from '../../../src/history/transactions/structure.js';
import {
  buildDependencyGraph,
  type DependencyGraph,
  EDGE_TYPE,
  type EdgeEnumerator,
} from '../graph/dependency-graph.js';
import type { VersionIndex } from './version-index.js';

/**
 * The graph of dependencies (Adya 1999) with the order of sessions, at most three edges a micro-operation: between the
 * authors of neighbouring versions, from author to reader, and from reader to the author of the next version.
 *
 * A key's loose runs come after its settled versions in an order that nobody knows: whoever saw the last settled version
 * comes before them all, but for a run of its own. Two chains of helpers a key, of those from a run on and of those up
 * to it, keep that linear. Of two that read the last version and wrote the key, or one that did and one that wrote it
 * only, the reader had not seen the other: under snapshot isolation it was first (`sw`).
 *
 *     a wrote x = 1, b read that, c wrote x = 2        a -wr-> b, a -ww-> c, b -rw-> c
 *     then d and e wrote x, and nobody read either     c -ww-> helper, and from there to d and to e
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

/** Of each key, who begins a loose run. */
export interface UnorderedRuns {
  first: Int32Array;
  author: Int32Array;
  /** By key: the vertex of its first helper, or -1 where one run at most is loose. */
  helper: Int32Array;
  helpers: number;
  /** By place in the order: the next place of the run that has another author; -1: none. */
  nextAuthorAt: Int32Array;
  /** By key: the author of the last settled version that has one; -1: none. */
  lastOrderedAuthor: Int32Array;
  /** By key: the first place that has an author among the settled; -1. */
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
  const at = new Int32Array(keys + 1);
  const authors: number[] = [];
  const helper = new Int32Array(keys).fill(-1);
  const lastOrderedAuthor = new Int32Array(keys).fill(-1);
  const firstAuthoredAt = new Int32Array(keys).fill(-1);
  const nextAuthorAt = new Int32Array(order.length).fill(-1);
  let helpers = 0;
  for (let k = 0; k < keys; k++) {
    // From behind: the next author of the run so far, and where it is.
    let nextAuthored = -1;
    for (let i = first[k + 1]! - 1; i >= first[k]!; i--) {
      if (i + 1 < first[k + 1]! && run[i + 1] !== run[i]) nextAuthored = -1;
      const writerTx = author[order[i]!]!;
      nextAuthorAt[i] =
        nextAuthored >= 0 && author[order[nextAuthored]!] === writerTx ? nextAuthorAt[nextAuthored]! : nextAuthored;
      if (writerTx < 0) continue;
      nextAuthored = i;
      if (i >= orderedEnd[k]!) continue;
      if (lastOrderedAuthor[k]! < 0) lastOrderedAuthor[k] = writerTx;
      firstAuthoredAt[k] = i;
    }
    const runAuthors: number[] = [];
    for (let i = orderedEnd[k]!; i < first[k + 1]!; i++) {
      if (run[i] !== i) continue;
      const writerTx = author[order[i]!]!;
      const next = writerTx >= 0 ? writerTx : nextAuthorAt[i]! >= 0 ? author[order[nextAuthorAt[i]!]!]! : -1;
      if (next >= 0 && next !== lastOrderedAuthor[k]) runAuthors.push(next);
    }
    runAuthors.sort((a, b) => a - b);
    for (const [i, next] of runAuthors.entries()) if (i === 0 || runAuthors[i - 1] !== next) authors.push(next);
    at[k + 1] = authors.length;
    const runs = at[k + 1]! - at[k]!;
    if (runs < 2) continue;
    helper[k] = count + helpers;
    helpers += runs * 2;
  }
  return {
    first: at,
    author: Int32Array.from(authors),
    helper,
    helpers,
    nextAuthorAt,
    lastOrderedAuthor,
    firstAuthoredAt,
  };
}

/** Between authors of neighbouring versions. */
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

/** From author to reader, and from reader to the author of the next version. */
function visitReads(index: VersionIndex, unordered: UnorderedRuns, edge: EdgeSink): void {
  const { transactions, author, source, order, orderedEnd, position, version } = index;
  const { count, first, micro, key } = transactions;
  /** By key: which loose run the current transaction begins. */
  const ownRun = new Int32Array(transactions.keys);
  const stamp = new Int32Array(transactions.keys).fill(-1);
  for (let t = 0; t < count; t++) {
    let readsLast = false;
    for (let op = first[t]!; op < first[t + 1]!; op++) {
      const v = source[op]!;
      if (v === NO_EXTERNAL_READ) continue;
      const k = key[op]!;
      const writerTx = v >= 0 ? author[v]! : -1;
      if (writerTx >= 0 && writerTx !== t) edge(writerTx, t, EDGE_TYPE.wr);
      const at = v >= 0 ? position[v]! : -1;
      const next = v >= 0 ? unordered.nextAuthorAt[at]! : unordered.firstAuthoredAt[k]!;
      if (next >= 0) {
        const writerTx = author[order[next]!]!;
        if (writerTx !== t) edge(t, writerTx, EDGE_TYPE.rw);
      } else if (unordered.first[k + 1]! > unordered.first[k]! && at < orderedEnd[k]!) {
        if (!readsLast) recordOwnRuns(t);
        readsLast = true;
        addEdgesToUnorderedRuns(unordered, k, t, stamp[k] === t ? ownRun[k]! : -1, EDGE_TYPE.rw, edge);
      }
    }
  }

  function recordOwnRuns(t: number): void {
    for (let op = first[t]!; op < first[t + 1]!; op++) {
      if (micro[op] !== MICRO_OP.write) continue;
      const k = key[op]!;
      if (stamp[k] === t || (version[op]! >= 0 && position[version[op]!]! < orderedEnd[k]!)) continue;
      const index = runOf(unordered, k, t);
      if (index < 0) continue;
      stamp[k] = t;
      ownRun[k] = index;
    }
  }
}

/** Which of a key's loose runs a transaction begins, by bisection (their authors ascend); -1: none. */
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

/** From a transaction to all who begin a loose run of the key, but for its own (`own`, -1: it has none). */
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
    if (ownRun + 1 < runs) edge(t, helper + ownRun + 1, kind);
    if (ownRun > 0) edge(t, helper + runs + ownRun - 1, kind);
  }
}

/** Helper i leads to run i and those after it; helper runs + i to run i and those before it. */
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

/** From each transaction that took effect to the next such one of its session. */
function visitSessions({ count, session, sessions }: Transactions, committed: Uint8Array, edge: EdgeSink): void {
  const last = new Int32Array(sessions).fill(-1);
  for (let t = 0; t < count; t++) {
    if (committed[t] === 0) continue;
    const s = session[t]!;
    if (last[s]! >= 0) edge(last[s]!, t, EDGE_TYPE.so);
    last[s] = t;
  }
}
