import type { SearchBudget } from '../../../../base/search-budget.js';
import { spendSteps } from '../../../../base/search-budget.js';
import {
  addConstraint,
  CONSTRAINT_KIND,
  type ConstraintGraph,
  createConstraintGraph,
  indexOutgoingEdges,
  sortConstraintGraph,
} from '../constraint-graph.js';
import { findNonRepeatableReads } from '../non-repeatable-reads.js';
import { finalWriteOf, INITIAL_STATE, type ReadsFromIndex } from '../reads-from.js';
import { inferCausalByClocks } from './causal-clocks.js';
import { inferCausalByLookback } from './causal-lookback.js';
import type { WeakConstraints } from './constraints.js';
import { requireCommitOrder } from './constraints.js';

/**
 * Infers the constraints of a weak level (see constraints.ts). It adds only a few edges that imply all others, as in
 * Møldrup and Pavlogiannis, "AWDIT: an optimal weak database isolation tester" (PLDI 2025). That takes O(n^1.5) for
 * `read-committed` and `read-atomic`, and O(n x sessions) for `causal`.
 */
export function inferWeakConstraints(
  index: ReadsFromIndex,
  family: 'read-committed' | 'read-atomic' | 'causal',
  respectsSessions: boolean,
  budget: SearchBudget,
): WeakConstraints {
  const graph = createConstraintGraph(index.log.count, index.readOp.length + index.log.count + 16);
  const constraints: WeakConstraints = { graph, staleInitialReads: [], directAnomalies: [] };
  if (respectsSessions) addSessionEdges(graph, index);
  addReadEdges(graph, index);
  spendSteps(budget, graph.edges, 'building the reads-from graph');
  if (family === 'read-committed') {
    if (index.log.enforcesSessionOrder) inferFromEarlierReads(constraints, index, budget);
  } else {
    constraints.directAnomalies = findNonRepeatableReads(index);
    if (family === 'read-atomic') {
      inferFromOtherReads(constraints, index, budget);
      if (respectsSessions) inferFromSession(constraints, index);
    } else if (!inferCausalByLookback(constraints, index, budget)) {
      constraints.staleInitialReads = [];
      const order = sortConstraintGraph(graph, indexOutgoingEdges(graph));
      if (order.length === graph.nodes) inferCausalByClocks(constraints, index, order, budget);
    }
  }
  return constraints;
}

export function addSessionEdges(graph: ConstraintGraph, { sessionFirst, bySession, log }: ReadsFromIndex): void {
  for (let s = 0; s < log.sessions; s++) {
    for (let i = sessionFirst[s]! + 1; i < sessionFirst[s + 1]!; i++) {
      addConstraint(graph, bySession[i - 1]!, bySession[i]!, CONSTRAINT_KIND.so, -1);
    }
  }
}

export function addReadEdges(graph: ConstraintGraph, { readFirst, readOp, readFrom, log }: ReadsFromIndex): void {
  for (let t = 0; t < log.count; t++) {
    for (let r = readFirst[t]!; r < readFirst[t + 1]!; r++) {
      const from = readFrom[r]!;
      // Consecutive reads from the same writer need only one edge.
      if (from !== INITIAL_STATE && (r === readFirst[t] || readFrom[r - 1] !== from))
        addConstraint(graph, from, t, CONSTRAINT_KIND.wr, readOp[r]!);
    }
  }
}

/**
 * For read-committed. Scans the reads of each t3 backward. After the first read from t2, it is enough to constrain the
 * next read of each key of t2 from another writer, because that writer in turn precedes the one after it.
 *
 *     a: w x 1, w y 1     b: w y 2     c: r x 1, r y 2
 *     c had already read from a when it read y from b, so a -ww-> b
 */
function inferFromEarlierReads(constraints: WeakConstraints, index: ReadsFromIndex, budget: SearchBudget): void {
  const { log, readFirst, readOp, readFrom } = index;
  const { key } = log;
  // For each key, 1 + the next read, and 1 + the next read after that from a different writer.
  const next = new Int32Array(log.keys);
  const nextOther = new Int32Array(log.keys);
  const keysRead: number[] = [];
  const firstRead = new Int32Array(log.count).fill(-1);
  let steps = 0;
  for (let t3 = 0; t3 < log.count; t3++) {
    const begin = readFirst[t3]!;
    const end = readFirst[t3 + 1]!;
    if (end - begin < 2) continue;
    for (let r = end - 1; r >= begin; r--) if (readFrom[r] !== INITIAL_STATE) firstRead[readFrom[r]!] = r;
    for (let r = end - 1; r >= begin; r--) {
      const t2 = readFrom[r]!;
      if (t2 !== INITIAL_STATE && firstRead[t2] === r) {
        steps += forEachWrittenKey(index, t2, keysRead, (k) => {
          const other = readFrom[next[k]! - 1] !== t2 ? next[k]! : nextOther[k]!;
          if (other > 0) requireCommitOrder(constraints, t2, readFrom[other - 1]!, readOp[other - 1]!);
        });
      }
      const k = key[readOp[r]!]!;
      if (next[k] === 0) keysRead.push(k);
      else if (readFrom[next[k]! - 1] !== t2) nextOther[k] = next[k]!;
      next[k] = r + 1;
    }
    for (const k of keysRead) next[k] = nextOther[k] = 0;
    keysRead.length = 0;
  }
  spendSteps(budget, steps, 'inferring the write order from earlier reads');
}

/**
 * For read-atomic. Every transaction that t3 reads from is visible to all reads of t3.
 *
 *     a: w x 1, w y 1     b: w y 2     c: r y 2, r x 1     a -ww-> b, although c read x only later
 */
function inferFromOtherReads(constraints: WeakConstraints, index: ReadsFromIndex, budget: SearchBudget): void {
  const { log, readFirst, readOp, readFrom } = index;
  const { key } = log;
  const readAt = new Int32Array(log.keys);
  const keysRead: number[] = [];
  const doneFor = new Int32Array(log.count).fill(-1);
  let steps = 0;
  for (let t3 = 0; t3 < log.count; t3++) {
    const begin = readFirst[t3]!;
    const end = readFirst[t3 + 1]!;
    if (end - begin < 2) continue;
    for (let r = begin; r < end; r++) {
      const k = key[readOp[r]!]!;
      if (readAt[k] === 0) keysRead.push(k);
      readAt[k] = r + 1;
    }
    for (let r = begin; r < end; r++) {
      const t2 = readFrom[r]!;
      if (t2 === INITIAL_STATE || doneFor[t2] === t3) continue;
      doneFor[t2] = t3;
      steps += forEachWrittenKey(index, t2, keysRead, (k) => {
        const at = readAt[k]! - 1;
        if (at >= 0 && readFrom[at] !== t2) requireCommitOrder(constraints, t2, readFrom[at]!, readOp[at]!);
      });
    }
    for (const k of keysRead) readAt[k] = 0;
    keysRead.length = 0;
  }
  spendSteps(budget, steps, 'inferring the write order from reads in the same transaction');
}

/**
 * For read-atomic. The last earlier writer of a key in the session of t3 is visible to t3.
 *
 *     a: w x 1     b: w x 2     c, after a in its session: r x 2     a -ww-> b
 */
function inferFromSession(constraints: WeakConstraints, index: ReadsFromIndex): void {
  const { log, sessionFirst, bySession, readFirst, readOp, readFrom, writeFirst, writeOp } = index;
  const lastWriter = new Int32Array(log.keys);
  for (let s = 0; s < log.sessions; s++) {
    for (let i = sessionFirst[s]!; i < sessionFirst[s + 1]!; i++) {
      const t3 = bySession[i]!;
      for (let r = readFirst[t3]!; r < readFirst[t3 + 1]!; r++) {
        const t2 = lastWriter[log.key[readOp[r]!]!]! - 1;
        if (t2 >= 0 && t2 !== readFrom[r]) requireCommitOrder(constraints, t2, readFrom[r]!, readOp[r]!);
      }
      for (let w = writeFirst[t3]!; w < writeFirst[t3 + 1]!; w++) lastWriter[log.key[writeOp[w]!]!] = t3 + 1;
    }
    for (let i = sessionFirst[s]!; i < sessionFirst[s + 1]!; i++) {
      const t = bySession[i]!;
      for (let w = writeFirst[t]!; w < writeFirst[t + 1]!; w++) lastWriter[log.key[writeOp[w]!]!] = 0;
    }
  }
}

/**
 * Visits every key in `keys` that t wrote. If t wrote few keys, it visits all of them instead. Returns the steps taken.
 */
function forEachWrittenKey(
  index: ReadsFromIndex,
  t: number,
  keys: readonly number[],
  visit: (key: number) => void,
): number {
  const { writeFirst, writeOp, log } = index;
  const begin = writeFirst[t]!;
  const end = writeFirst[t + 1]!;
  if (end - begin <= keys.length * 4) {
    for (let w = begin; w < end; w++) visit(log.key[writeOp[w]!]!);
    return end - begin;
  }
  for (const key of keys) if (finalWriteOf(index, t, key) >= 0) visit(key);
  return keys.length * 8;
}
