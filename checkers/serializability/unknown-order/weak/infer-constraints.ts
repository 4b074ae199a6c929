import type { SearchBudget } from '../../../core/search-budget.js';
import { spendSteps } from '../../../core/search-budget.js';
import type { DirectAnomaly } from '../../result.js';
import {
  addConstraint,
  type ConstraintGraph,
  createConstraintGraph,
  indexOutgoingEdges,
  sortConstraintGraph,
} from '../constraint-graph.js';
import { findNonRepeatableReads } from '../non-repeatable-reads.js';
import { finalWriteOf, INITIAL_STATE, type ReadsFromIndex } from '../reads-from.js';
import { inferCausalByClocks } from './causal-clocks.js';
import { inferCausalByLookback } from './causal-lookback.js';

/**
 * What `read-committed`, `read-atomic` and `causal` force on the order of commits, by the axioms of Biswas and Enea (OOPSLA
 * 2019, figure 2): where t3 reads x from t1, every other writer of x that t3 had seen by then commits before t1. Seen:
 * read from earlier in t3 (read-committed); read from, or before it in its session (read-atomic); reached by
 * those (causal). The history keeps the level if and only if the graph has no cycle and nothing contradicts the start. Where
 * the log's tradition does not count sessions, read-committed is Adya's PL-2, and who read from whom is all that counts.
 * The edges are the few that imply all others, found as in Møldrup and Pavlogiannis, "AWDIT: an optimal weak database
 * isolation tester" (PLDI 2025): n^1.5 for the first two, n times the sessions for the third.
 */
export interface WeakConstraints {
  graph: ConstraintGraph;
  /** Reads of the start by somebody who had seen a write: the read, and the writer. */
  staleInitialReads: { read: number; writer: number }[];
  directAnomalies: DirectAnomaly[];
}

/**
 * Kinds of edges, and what `why` is: the read that a wr is; the read that shows a ww; the read of a rw. overlap: a ww
 * because two that write a key may not overlap, why: the key. within: from a transaction's begin to its commit.
 */
export const CONSTRAINT_KIND = { so: 0, wr: 1, ww: 2, rw: 3, rt: 4, overlap: 5, within: 6 } as const;

/** So many contradictions are told at most, and not more: each one is a proof by itself. */
const MAX_STALE_INITIAL_READS = 100;

export function inferWeakConstraints(
  index: ReadsFromIndex,
  family: 'read-committed' | 'read-atomic' | 'causal',
  sessionsCount: boolean,
  budget: SearchBudget,
): WeakConstraints {
  const graph = createConstraintGraph(index.log.count, index.readOp.length + index.log.count + 16);
  const constraints: WeakConstraints = { graph, staleInitialReads: [], directAnomalies: [] };
  if (sessionsCount) addSessionEdges(graph, index);
  addReadEdges(graph, index);
  spendSteps(budget, graph.edges, 'noting who read from whom');
  if (family === 'read-committed') {
    if (index.log.enforcesSessionOrder) inferFromEarlierReads(constraints, index, budget);
  } else {
    constraints.directAnomalies = findNonRepeatableReads(index);
    if (family === 'read-atomic') {
      inferFromOtherReads(constraints, index, budget);
      if (sessionsCount) inferFromSession(constraints, index);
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
      // What was read right before from the same one says nothing new.
      if (from !== INITIAL_STATE && (r === readFirst[t] || readFrom[r - 1] !== from))
        addConstraint(graph, from, t, CONSTRAINT_KIND.wr, readOp[r]!);
    }
  }
}

/** Notes that t2, which the reader has seen and which wrote what `read` read from t1, commits before t1. */
export function requireCommitOrder(constraints: WeakConstraints, t2: number, t1: number, read: number): void {
  if (t1 !== INITIAL_STATE) addConstraint(constraints.graph, t2, t1, CONSTRAINT_KIND.ww, read);
  else if (constraints.staleInitialReads.length < MAX_STALE_INITIAL_READS)
    constraints.staleInitialReads.push({ read, writer: t2 });
}

/**
 * read-committed. Backwards through the reads of each t3: of what follows the first read from t2, the next read of a key
 * that t2 wrote from somebody else is enough; that one's writer comes before the next, and so on.
 *
 *     a: w x 1, w y 1     b: w y 2     c: r x 1, r y 2
 *     c had seen a when it read y from b: a -ww-> b
 */
function inferFromEarlierReads(constraints: WeakConstraints, index: ReadsFromIndex, budget: SearchBudget): void {
  const { log, readFirst, readOp, readFrom } = index;
  const { key } = log;
  // By key: the next read (1 + its place), and the next one after it from another writer.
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
  spendSteps(budget, steps, 'ordering writes by what had been read');
}

/**
 * read-atomic, whom t3 read from: the other keys that those wrote.
 *
 *     a: w x 1, w y 1     b: w y 2     c: r y 2, r x 1     a -ww-> b, though c read x only later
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
  spendSteps(budget, steps, 'ordering writes by what was read together');
}

/**
 * read-atomic, what came before t3 in its session: the last writer of each key that it read.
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

/** Calls back for every key that t wrote and that is in the list (or may be: a key of t that is not in the list, too, where t wrote few). Returns the steps it took. */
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
