import { type SearchBudget, spendSteps } from '../../../../base/search-budget.js';
import { indexOutgoingEdges, sortConstraintGraph } from '../constraint-graph.js';
import { INITIAL_STATE, type ReadsFromIndex } from '../reads-from.js';
import type { WeakConstraints } from './constraints.js';
import { requireCommitOrder } from './constraints.js';

/** Each round sorts the graph again. */
const MAX_ROUNDS = 12;
/** The step limit of one round, per transaction. */
const LOOKBACK_STEPS_PER_TRANSACTION = 200;

/**
 * Infers the constraints of `causal` (see constraints.ts) quickly when reads are rarely very stale. It needs no clock
 * per session, which matters because every timeout starts a new session.
 *
 * Each round sorts the graph into an order close to that of the log. For each read that is stale in this order, it
 * searches the reader's recent causal past for a later writer of the key, and constrains that writer to commit earlier.
 *
 * Returns true if the graph has a cycle or a round adds nothing. Returns false if it exceeds its limits. The edges that
 * it added are valid in either case.
 *
 *     in the order a: w x 1, d: w x 2, c: r x 1, the read is stale
 *     if d is visible to c, add d -ww-> a and sort again; otherwise the read is allowed
 */
export function inferCausalByLookback(
  constraints: WeakConstraints,
  index: ReadsFromIndex,
  budget: SearchBudget,
): boolean {
  const { log, readFirst, readOp, readFrom, writeFirst, writeOp, sessionFirst, bySession } = index;
  const { key, count } = log;
  const sessionPredecessor = new Int32Array(count).fill(INITIAL_STATE);
  for (let s = 0; s < log.sessions; s++)
    for (let i = sessionFirst[s]! + 1; i < sessionFirst[s + 1]!; i++)
      sessionPredecessor[bySession[i]!] = bySession[i - 1]!;
  const at = new Int32Array(count);
  const visitedFor = new Int32Array(count).fill(-1);
  /** For each key, 1 + the current reader's stale read of it, or 0. */
  const staleReadByKey = new Int32Array(log.keys);

  for (let round = 0; round < MAX_ROUNDS; round++) {
    const order = sortConstraintGraph(constraints.graph, indexOutgoingEdges(constraints.graph));
    if (order.length < constraints.graph.nodes) return true;
    for (let i = 0; i < order.length; i++) at[order[i]!] = i;
    const nextWriter = indexWriterPositions(index, order, at);
    const known = constraints.graph.edges;
    // Every round finds the stale reads of the initial state again, so drop those of the previous round.
    constraints.staleInitialReads.length = 0;
    let steps = LOOKBACK_STEPS_PER_TRANSACTION * count;
    visitedFor.fill(-1);
    for (let i = 0; i < order.length; i++) {
      const reader = order[i]!;
      const stale: number[] = [];
      let since = i;
      for (let r = readFirst[reader]!; r < readFirst[reader + 1]!; r++) {
        const replaced = nextWriter(key[readOp[r]!]!, readFrom[r] === INITIAL_STATE ? -1 : at[readFrom[r]!]!);
        if (replaced >= i) continue;
        since = Math.min(since, replaced);
        stale.push(r);
      }
      if (stale.length === 0) continue;
      const seen = findVisibleWriters(reader, since, stale);
      if (steps < 0) return false;
      for (const [r, writer] of seen) requireCommitOrder(constraints, writer, readFrom[r]!, readOp[r]!);
    }
    spendSteps(budget, LOOKBACK_STEPS_PER_TRANSACTION * count - steps + order.length, 'computing causal pasts');
    if (constraints.graph.edges === known) return true;

    /** For each stale read, the last visible writer of its key, if that writer follows the one that was read from. */
    function findVisibleWriters(reader: number, since: number, stale: readonly number[]): Map<number, number> {
      const found = new Map<number, number>();
      for (const r of stale) staleReadByKey[key[readOp[r]!]!] = r + 1;
      const stack = [reader];
      for (let t = stack.pop(); t !== undefined && steps >= 0; t = stack.pop()) {
        steps -= 1 + readFirst[t + 1]! - readFirst[t]! + writeFirst[t + 1]! - writeFirst[t]!;
        visit(sessionPredecessor[t]!);
        for (let r = readFirst[t]!; r < readFirst[t + 1]!; r++) visit(readFrom[r]!);
        for (let w = writeFirst[t]!; t !== reader && w < writeFirst[t + 1]!; w++) {
          const r = staleReadByKey[key[writeOp[w]!]!]! - 1;
          if (r < 0 || readFrom[r] === t || (readFrom[r] !== INITIAL_STATE && at[t]! < at[readFrom[r]!]!)) continue;
          if (!found.has(r) || at[t]! > at[found.get(r)!]!) found.set(r, t);
        }
      }
      for (const r of stale) staleReadByKey[key[readOp[r]!]!] = 0;
      return found;

      function visit(t: number): void {
        if (t === INITIAL_STATE || at[t]! < since || visitedFor[t] === reader) return;
        visitedFor[t] = reader;
        stack.push(t);
      }
    }
  }
  return false;
}

/** Returns a function that gives the position of the first writer of a key after a position, or Infinity. */
function indexWriterPositions({ log, writeFirst, writeOp }: ReadsFromIndex, order: Int32Array, at: Int32Array) {
  const first = new Int32Array(log.keys + 1);
  for (const op of writeOp) first[log.key[op]! + 1]!++;
  for (let k = 0; k < log.keys; k++) first[k + 1]! += first[k]!;
  const next = first.slice(0, log.keys);
  const positions = new Int32Array(writeOp.length);
  for (const t of order)
    for (let w = writeFirst[t]!; w < writeFirst[t + 1]!; w++) positions[next[log.key[writeOp[w]!]!]!++] = at[t]!;
  return (key: number, position: number): number => {
    let low = first[key]!;
    let high = first[key + 1]!;
    while (low < high) {
      const middle = (low + high) >>> 1;
      if (positions[middle]! <= position) low = middle + 1;
      else high = middle;
    }
    return low < first[key + 1]! ? positions[low]! : Number.POSITIVE_INFINITY;
  };
}
