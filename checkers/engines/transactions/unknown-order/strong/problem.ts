import { TX_OUTCOME } from '../../../../../src/history/transactions/model.js';
import { BudgetExhaustedError, type SearchBudget } from '../../../../base/search-budget.js';
import type { ClientOrder } from '../../levels.js';
import type { DirectAnomaly } from '../../result.js';
import { addConstraint, CONSTRAINT_KIND, type ConstraintGraph, createConstraintGraph } from '../constraint-graph.js';
import { finalWriteOf, INITIAL_STATE, type ReadsFromIndex } from '../reads-from.js';

/**
 * From `prefix` up, a history satisfies its level exactly when its points have an order in which each read returns the
 * last version committed before its transaction began. Under `serializable`, a transaction is one point. Otherwise it
 * is two: its begin and its commit (Biswas and Enea 2019, section 4). Under `snapshot-isolation`, writers of a key also
 * must not overlap.
 *
 * `graph` starts with the constraints that follow directly from the log. Helper nodes replace many edges with a few:
 * one for each completion, and one for each key that stands for the end of its initial state.
 *
 *     a: w x 1     b: r x 1, w y 1
 *     serializable: a -> b     snapshot isolation: commit a -> begin b -> commit b
 */
export interface OrderingProblem {
  readonly index: ReadsFromIndex;
  readonly family: 'prefix' | 'snapshot-isolation' | 'serializable';
  readonly order: ClientOrder;
  /** Whether real-time order constrains all transactions, only the commits of writers, or nothing. */
  readonly timed: RealTimeScope;
  readonly graph: ConstraintGraph;
  /**
   * Points per transaction. With 1, transaction t is node t. With 2, its begin is 2t and its commit 2t + 1. Helpers
   * follow.
   */
  readonly points: 1 | 2;
  /** Lost updates, which rule out every order. */
  readonly directAnomalies: DirectAnomaly[];
}

export type RealTimeScope = 'all' | 'writers' | 'none';

export function beginPoint({ points }: OrderingProblem, t: number): number {
  return points * t;
}

export function commitPoint({ points }: OrderingProblem, t: number): number {
  return points * t + points - 1;
}

/** Returns -1 for a helper. */
export function transactionOfPoint({ points, index }: OrderingProblem, node: number): number {
  return node >= points * index.log.count ? -1 : points === 1 ? node : node >> 1;
}

/**
 * `timed` can impose real-time constraints that `order` does not require. `slack` weakens them: a transaction precedes
 * another only if it completed more than `slack` events before the other was invoked. Throws BudgetExhaustedError.
 */
export function createOrderingProblem(
  index: ReadsFromIndex,
  family: OrderingProblem['family'],
  order: ClientOrder,
  budget: SearchBudget,
  timed: RealTimeScope = order === 'real-time' ? 'all' : 'none',
  slack = 0,
): OrderingProblem {
  const { log, bySession, readFirst, readOp, readFrom } = index;
  const points = family === 'serializable' ? 1 : 2;
  const helpers = log.keys + (timed === 'none' ? 0 : bySession.length);
  const nodes = points * log.count + helpers;
  if (nodes * 4 > budget.cells) throw new BudgetExhaustedError('allocating the constraint graph');
  const graph = createConstraintGraph(nodes, readOp.length + nodes);
  const problem: OrderingProblem = { index, family, order, timed, graph, points, directAnomalies: [] };
  const begin = (t: number) => points * t;
  const commit = (t: number) => points * t + points - 1;

  if (points === 2) for (const t of bySession) addConstraint(graph, begin(t), commit(t), CONSTRAINT_KIND.within, -1);
  if (order !== 'none') addSessions(problem);
  if (timed !== 'none') addRealTime(problem, points * log.count + log.keys, slack);
  for (const t of bySession) {
    for (let r = readFirst[t]!; r < readFirst[t + 1]!; r++) {
      const from = readFrom[r]!;
      if (from === INITIAL_STATE) continue;
      if (r > readFirst[t]! && readFrom[r - 1] === from) continue;
      addConstraint(graph, commit(from), begin(t), CONSTRAINT_KIND.wr, readOp[r]!);
    }
  }
  if (family !== 'prefix') addUpdates(problem);
  addInitialReads(problem, points * log.count);
  return problem;
}

function addSessions(problem: OrderingProblem): void {
  const { sessionFirst, bySession, log } = problem.index;
  for (let s = 0; s < log.sessions; s++) {
    for (let i = sessionFirst[s]! + 1; i < sessionFirst[s + 1]!; i++) {
      addConstraint(
        problem.graph,
        commitPoint(problem, bySession[i - 1]!),
        beginPoint(problem, bySession[i]!),
        CONSTRAINT_KIND.so,
        -1,
      );
    }
  }
}

/** Helper i follows the first i + 1 completions. Transactions are numbered in order of completion. */
function addRealTime(problem: OrderingProblem, firstHelper: number, slack: number): void {
  const { log, committed, writeFirst } = problem.index;
  const writersOnly = problem.timed === 'writers';
  const isTimed = (t: number) => committed[t] === 1 && (!writersOnly || writeFirst[t]! < writeFirst[t + 1]!);
  const ended: number[] = [];
  for (let t = 0; t < log.count; t++) {
    if (!isTimed(t) || log.outcome[t] !== TX_OUTCOME.ok || log.completed[t]! < 0) continue;
    const helper = firstHelper + ended.length;
    addConstraint(problem.graph, commitPoint(problem, t), helper, CONSTRAINT_KIND.rt, -1);
    if (ended.length > 0) addConstraint(problem.graph, helper - 1, helper, CONSTRAINT_KIND.rt, -1);
    ended.push(t);
  }
  for (let t = 0; t < log.count; t++) {
    if (!isTimed(t)) continue;
    let low = 0;
    let high = ended.length;
    while (low < high) {
      const middle = (low + high) >>> 1;
      if (log.completed[ended[middle]!]! + slack < log.invoked[t]!) low = middle + 1;
      else high = middle;
    }
    if (low > 0)
      addConstraint(
        problem.graph,
        firstHelper + low - 1,
        writersOnly ? commitPoint(problem, t) : beginPoint(problem, t),
        CONSTRAINT_KIND.rt,
        -1,
      );
  }
}

/**
 * A transaction that reads a version and writes the key is its next writer, so all other readers precede it. Two of
 * them are a lost update.
 */
function addUpdates(problem: OrderingProblem): void {
  const { index, graph } = problem;
  const { log, bySession, readFirst, readOp, readFrom } = index;
  // For each version (or each key, for the initial state), 1 + the read of the transaction that updated it, or 0.
  const update = new Int32Array(log.versions);
  const updateOfInitial = new Int32Array(log.keys);
  for (const t of bySession) {
    for (let r = readFirst[t]!; r < readFirst[t + 1]!; r++) {
      const op = readOp[r]!;
      const key = log.key[op]!;
      const write = finalWriteOf(index, t, key);
      if (write < 0) continue;
      const table = readFrom[r] === INITIAL_STATE ? updateOfInitial : update;
      const at = readFrom[r] === INITIAL_STATE ? key : log.version[op]!;
      const other = table[at]! - 1;
      if (other < 0) table[at] = op + 1;
      else if (index.owner[other] !== t) {
        const found = readFrom[r] === INITIAL_STATE ? 'nil' : log.valueName(log.version[op]!);
        problem.directAnomalies.push({
          rule: 'lost-update',
          operations: [op, write, other, finalWriteOf(index, index.owner[other]!, key)],
          description: `read ${log.keyName(key)} = ${found} and overwrote it, but so did another transaction`,
        });
      }
    }
  }
  for (const t of bySession) {
    for (let r = readFirst[t]!; r < readFirst[t + 1]!; r++) {
      if (readFrom[r] === INITIAL_STATE) continue;
      const next = update[log.version[readOp[r]!]!]! - 1;
      if (next < 0 || index.owner[next] === t) continue;
      addConstraint(
        graph,
        beginPoint(problem, t),
        commitPoint(problem, index.owner[next]!),
        CONSTRAINT_KIND.rw,
        readOp[r]!,
      );
    }
  }
}

/** A reader of a key's initial state precedes all its writers: reader -> the key's helper -> writer. */
function addInitialReads(problem: OrderingProblem, firstHelper: number): void {
  const { index, graph, points } = problem;
  const { log, bySession, readFirst, readOp, readFrom, writeFirst, writeOp } = index;
  const isRead = new Uint8Array(log.keys);
  // For each key, 1 + the transaction that read the initial state and wrote the key. With one point, it precedes the
  // other writers.
  const updater = new Int32Array(log.keys);
  for (const t of bySession) {
    for (let r = readFirst[t]!; r < readFirst[t + 1]!; r++) {
      if (readFrom[r] !== INITIAL_STATE) continue;
      const key = log.key[readOp[r]!]!;
      isRead[key] = 1;
      if (points === 1 && finalWriteOf(index, t, key) >= 0) updater[key] = t + 1;
      else addConstraint(graph, beginPoint(problem, t), firstHelper + key, CONSTRAINT_KIND.rw, readOp[r]!);
    }
  }
  const readOfUpdater = new Int32Array(log.keys);
  for (const t of bySession) {
    for (let r = readFirst[t]!; r < readFirst[t + 1]!; r++) {
      if (readFrom[r] === INITIAL_STATE && updater[log.key[readOp[r]!]!] === t + 1)
        readOfUpdater[log.key[readOp[r]!]!] = readOp[r]!;
    }
  }
  for (const t of bySession) {
    for (let w = writeFirst[t]!; w < writeFirst[t + 1]!; w++) {
      const key = log.key[writeOp[w]!]!;
      if (isRead[key] === 0) continue;
      addConstraint(graph, firstHelper + key, commitPoint(problem, t), CONSTRAINT_KIND.rw, -1);
      if (updater[key]! > 0 && updater[key] !== t + 1) {
        addConstraint(graph, updater[key]! - 1, t, CONSTRAINT_KIND.rw, readOfUpdater[key]!);
      }
    }
  }
}
