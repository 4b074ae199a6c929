import { type SearchBudget, spendSteps } from '../../../core/search-budget.js';
import { indexOutgoingEdges, sortConstraintGraph } from '../constraint-graph.js';
import { INITIAL_STATE, type ReadsFromIndex } from '../reads-from.js';
import { requireCommitOrder, type WeakConstraints } from './infer-constraints.js';

/** So often an order is corrected. */
const MAX_ROUNDS = 12;
/** So many steps for each transaction it may cost to look back, in a round. */
const LOOKBACK_STEPS_PER_TRANSACTION = 200;

/**
 * causal (see weak.ts), where reads are seldom of what was replaced long ago: takes an order that what is forced allows, close to
 * that of the log, and asks those who in it read what had been replaced whom they had seen since. Where that was a writer of
 * the key, it is forced to be the earlier one, and the order is made again. True: what is forced has a cycle, or nothing
 * contradicts its order any more. False: this looks too far back, or too often; what it forced so far is right. Needs no clock for each
 * session, of which there are many where operations go unanswered.
 *
 *     in the order a: w x 1, d: w x 2, c: r x 1 the read is of what had been replaced
 *     if c had seen d, d -ww-> a, and the order is made again; if not, all is well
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
  /** By key: the read that is asked about, plus one. */
  const staleReadByKey = new Int32Array(log.keys);

  for (let round = 0; round < MAX_ROUNDS; round++) {
    const order = sortConstraintGraph(constraints.graph, indexOutgoingEdges(constraints.graph));
    if (order.length < constraints.graph.nodes) return true;
    for (let i = 0; i < order.length; i++) at[order[i]!] = i;
    const nextWriter = indexWriterPositions(index, order, at);
    const known = constraints.graph.edges;
    // Nothing mends what contradicts the start; it is told once.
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
    spendSteps(budget, LOOKBACK_STEPS_PER_TRANSACTION * count - steps + order.length, 'seeing who had seen whom');
    if (constraints.graph.edges === known) return true;

    /** By read, the last writer of its key that the reader had seen, if that came after whom it read from. */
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

/** Tells the place in the order of the first writer of a key behind a place; Infinity if there is none. */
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
