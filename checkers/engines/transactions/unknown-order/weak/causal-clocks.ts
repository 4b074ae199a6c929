import { BudgetExhaustedError, type SearchBudget, spendSteps } from '../../../../base/search-budget.js';
import { INITIAL_STATE, type ReadsFromIndex } from '../reads-from.js';
import type { WeakConstraints } from './constraints.js';
import { requireCommitOrder } from './constraints.js';

/** The number of clock columns, one per session, that are computed together. */
const SESSIONS_PER_BATCH = 16;

/**
 * How much of the current batch is visible to a transaction: what its clock row says, everything observable, or
 * nothing.
 */
const SEEN = { some: 0, all: 1, nothing: 2 } as const;

/**
 * Infers the constraints of `causal` (see constraints.ts) with vector clocks over sessions. For each read of x by t3
 * from t1, and each session, the session's last writer of x that is visible to t3 must precede t1, unless it is already
 * visible to t1.
 *
 * The clocks are computed along the topological `order`, for one batch of sessions at a time. A batch holds sessions
 * that end at about the same time. Earlier transactions see none of it and most later ones see all of it, so neither
 * need a clock row. The cost is O(transactions x sessions).
 *
 *     a: w x 1     b: r x 1, w y 1     c: r y 1, r x 2 (from d)
 *     the clock of c includes b and therefore a, so a -ww-> d
 */
export function inferCausalByClocks(
  constraints: WeakConstraints,
  index: ReadsFromIndex,
  order: Int32Array,
  budget: SearchBudget,
): void {
  const { log, readFirst, readOp, readFrom } = index;
  const { key, count, sessions, session } = log;
  const columns = layOutColumns(index, order);
  const { column, columnFirst, columnEnd, beginsAt, transaction, position } = columns;
  const { keyFirst, positions } = writersByKey(index, columns);
  const maxWidth = Math.min(SESSIONS_PER_BATCH, sessions);
  if ((count + 2) * maxWidth > budget.cells) throw new BudgetExhaustedError('computing causal pasts');
  // For each transaction and column, 1 + the position of the last visible transaction. Two extra rows stand for `all`
  // and `nothing`.
  const clock = new Int32Array((count + 2) * maxWidth);
  const seen = new Uint8Array(count);

  for (let begin = 0; begin < sessions; begin += SESSIONS_PER_BATCH) {
    const width = Math.min(SESSIONS_PER_BATCH, sessions - begin);
    const isSingleBatch = width === sessions;
    const from = columnFirst[begin]!;
    const to = columnFirst[begin + width]!;
    let start = order.length;
    for (let c = 0; c < width; c++) {
      clock[count * width + c] = columnEnd[begin + c]!;
      clock[(count + 1) * width + c] = 0;
      start = Math.min(start, beginsAt[begin + c]!);
    }
    spendSteps(budget, order.length, 'computing causal pasts');
    for (let i = 0; i < start; i++) seen[order[i]!] = SEEN.nothing;
    for (let i = start; i < order.length; i++) {
      const t = order[i]!;
      if (index.committed[t] === 0) continue;
      const own = column[session[t]!]! - begin;
      const isInBatch = own >= 0 && own < width;
      seen[t] = isInBatch ? SEEN.some : seenByPredecessors(t);
      if (seen[t] === SEEN.nothing) continue;
      if (seen[t] === SEEN.some) computeRow(t);
      constrainReads(t, isInBatch);
    }

    function rowOf(t: number): number {
      if (t === INITIAL_STATE || seen[t] === SEEN.nothing) return (count + 1) * width;
      return (seen[t] === SEEN.all ? count : t) * width;
    }

    function seenByPredecessors(t: number): number {
      const at = position[t]!;
      let state: number = SEEN.nothing;
      if (at > columnFirst[column[session[t]!]!]!) state = seen[transaction[at - 1]!]!;
      for (let r = readFirst[t]!; state !== SEEN.all && r < readFirst[t + 1]!; r++) {
        if (readFrom[r] === INITIAL_STATE || seen[readFrom[r]!] === SEEN.nothing) continue;
        state = seen[readFrom[r]!]!;
      }
      return state;
    }

    function computeRow(t: number): void {
      const row = t * width;
      const at = position[t]!;
      for (let c = 0; c < width; c++) clock[row + c] = 0;
      if (at > columnFirst[column[session[t]!]!]!) join(row, transaction[at - 1]!);
      for (let r = readFirst[t]!; r < readFirst[t + 1]!; r++)
        if (readFrom[r] !== INITIAL_STATE) join(row, readFrom[r]!);
      spendSteps(budget, width, 'computing causal pasts');
      const own = column[session[t]!]! - begin;
      if (own >= 0 && own < width) return;
      for (let c = 0; c < width; c++) if (clock[row + c]! < columnEnd[begin + c]!) return;
      seen[t] = SEEN.all;
    }

    function join(row: number, before: number): void {
      const other = rowOf(before);
      for (let c = 0; c < width; c++) if (clock[other + c]! > clock[row + c]!) clock[row + c] = clock[other + c]!;
      const c = column[session[before]!]! - begin;
      if (c >= 0 && c < width && clock[row + c]! <= position[before]!) clock[row + c] = position[before]! + 1;
    }

    function constrainReads(t3: number, isInBatch: boolean): void {
      const row = rowOf(t3);
      for (let r = readFirst[t3]!; r < readFirst[t3 + 1]!; r++) {
        const t1 = readFrom[r]!;
        if (!isInBatch && t1 !== INITIAL_STATE && seen[t1] === SEEN.all) continue;
        const k = key[readOp[r]!]!;
        let low = isSingleBatch ? keyFirst[k]! : firstFrom(keyFirst[k]!, keyFirst[k + 1]!, from);
        const end = keyFirst[k + 1]!;
        if (low === end || positions[low]! >= to) continue;
        spendSteps(budget, width, 'computing causal pasts');
        const rowOfWriter = rowOf(t1);
        for (let c = 0; c < width; c++) {
          const limit = clock[row + c]!;
          // Whatever is visible to t1 already precedes it.
          if (limit <= clock[rowOfWriter + c]!) continue;
          low = firstFrom(low, end, limit);
          if (low === keyFirst[k] || positions[low - 1]! < columnFirst[begin + c]!) continue;
          const t2 = transaction[positions[low - 1]!]!;
          if (t2 !== t1 && positions[low - 1]! >= clock[rowOfWriter + c]!)
            requireCommitOrder(constraints, t2, t1, readOp[r]!);
        }
      }
    }
  }

  /** Returns the first index in [low, high) whose entry in `positions` is at least `limit`. */
  function firstFrom(low: number, high: number, limit: number): number {
    while (low < high) {
      const middle = (low + high) >>> 1;
      if (positions[middle]! < limit) low = middle + 1;
      else high = middle;
    }
    return low;
  }
}

/** Sessions as columns, sorted by when they end. A position is an index into the concatenation of all columns. */
interface Columns {
  column: Int32Array;
  columnFirst: Int32Array;
  /** For each column, 1 + the last position that another session reads from. Other sessions cannot see beyond it. */
  columnEnd: Int32Array;
  /** For each column, the index in `order` of its first transaction. */
  beginsAt: Int32Array;
  transaction: Int32Array;
  position: Int32Array;
}

function layOutColumns(
  { log, sessionFirst, bySession, readFirst, readFrom }: ReadsFromIndex,
  order: Int32Array,
): Columns {
  const { sessions, session, count } = log;
  const at = new Int32Array(count);
  for (let i = 0; i < order.length; i++) at[order[i]!] = i;
  const endsAt = new Float64Array(sessions).fill(-1);
  for (let s = 0; s < sessions; s++) {
    if (sessionFirst[s + 1]! > sessionFirst[s]!) endsAt[s] = at[bySession[sessionFirst[s + 1]! - 1]!]!;
  }
  const byEnd = Int32Array.from({ length: sessions }, (_, s) => s).sort((a, b) => endsAt[a]! - endsAt[b]! || a - b);
  const column = new Int32Array(sessions);
  const columnFirst = new Int32Array(sessions + 1);
  const columnEnd = new Int32Array(sessions);
  const beginsAt = new Int32Array(sessions);
  const transaction = new Int32Array(bySession.length);
  const position = new Int32Array(count);
  let next = 0;
  for (let c = 0; c < sessions; c++) {
    const s = byEnd[c]!;
    column[s] = c;
    columnEnd[c] = columnFirst[c] = next;
    beginsAt[c] = sessionFirst[s + 1]! > sessionFirst[s]! ? at[bySession[sessionFirst[s]!]!]! : order.length;
    for (let i = sessionFirst[s]!; i < sessionFirst[s + 1]!; i++) {
      position[bySession[i]!] = next;
      transaction[next++] = bySession[i]!;
    }
  }
  columnFirst[sessions] = next;
  for (let t = 0; t < count; t++) {
    for (let r = readFirst[t]!; r < readFirst[t + 1]!; r++) {
      const from = readFrom[r]!;
      if (from === INITIAL_STATE || session[from] === session[t]) continue;
      const c = column[session[from]!]!;
      if (columnEnd[c]! <= position[from]!) columnEnd[c] = position[from]! + 1;
    }
  }
  return { column, columnFirst, columnEnd, beginsAt, transaction, position };
}

/** The positions of the writers of key k are positions[keyFirst[k] .. keyFirst[k + 1]), in ascending order. */
function writersByKey({ log, writeFirst, writeOp }: ReadsFromIndex, { transaction }: Columns) {
  const keyFirst = new Int32Array(log.keys + 1);
  for (let w = 0; w < writeOp.length; w++) keyFirst[log.key[writeOp[w]!]! + 1]!++;
  for (let k = 0; k < log.keys; k++) keyFirst[k + 1]! += keyFirst[k]!;
  const next = keyFirst.slice(0, log.keys);
  const positions = new Int32Array(writeOp.length);
  for (let i = 0; i < transaction.length; i++) {
    const t = transaction[i]!;
    for (let w = writeFirst[t]!; w < writeFirst[t + 1]!; w++) positions[next[log.key[writeOp[w]!]!]!++] = i;
  }
  return { keyFirst, positions };
}
