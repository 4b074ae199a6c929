import { TX_OUTCOME } from '../../../../src/history/transactions/model.js';
import { BudgetExhaustedError, type SearchBudget } from '../../../core/search-budget.js';
import type { ClientOrder } from '../../levels.js';
import type { DirectAnomaly } from '../../result.js';
import { addConstraint, type ConstraintGraph, createConstraintGraph } from '../constraint-graph.js';
import { finalWriteOf, INITIAL_STATE, type ReadsFromIndex } from '../reads-from.js';
import { CONSTRAINT_KIND } from '../weak/infer-constraints.js';

/**
 * From `prefix` up, a history keeps its level if and only if the points of its transactions have an order in which each
 * read finds the last version committed before its transaction began. `serializable`: one point a transaction; else its begin
 * and its commit (Biswas and Enea 2019, section 4, split transactions so), and for `snapshot-isolation` no two
 * transactions that write one key overlap. This is what is forced from the start, as a graph over those points, and over
 * helpers that stand for many edges at once: what had ended by some row; that a key's start is over.
 *
 *     a: w x 1     b: r x 1, w y 1
 *     serializable: a -> b; snapshot isolation: commit a -> begin b -> commit b
 */
export interface OrderingProblem {
  readonly index: ReadsFromIndex;
  readonly family: 'prefix' | 'snapshot-isolation' | 'serializable';
  readonly order: ClientOrder;
  /** Whose real time counts: that of all, or only that of commits of writers, or nobody's. */
  readonly timed: RealTimeScope;
  readonly graph: ConstraintGraph;
  /** 1: a transaction is one point, t; 2: its begin is 2t, its commit 2t + 1. Helpers follow after. */
  readonly points: 1 | 2;
  /** Lost updates, which no order forgives. */
  readonly directAnomalies: DirectAnomaly[];
}

export type RealTimeScope = 'all' | 'writers' | 'nobody';

export function beginPoint({ points }: OrderingProblem, t: number): number {
  return points * t;
}

export function commitPoint({ points }: OrderingProblem, t: number): number {
  return points * t + points - 1;
}

/** The transaction of a point; -1 of a helper. */
export function transactionOfPoint({ points, index }: OrderingProblem, node: number): number {
  return node >= points * index.log.count ? -1 : points === 1 ? node : node >> 1;
}

/**
 * `timed`: more of real time than the order asked for wants, if so; `slack`: as if everything had begun, or ended, by so many rows
 * earlier or later than it did. Throws OutOfBudget.
 */
export function createOrderingProblem(
  index: ReadsFromIndex,
  family: OrderingProblem['family'],
  order: ClientOrder,
  budget: SearchBudget,
  timed: RealTimeScope = order === 'real-time' ? 'all' : 'nobody',
  slack = 0,
): OrderingProblem {
  const { log, bySession, readFirst, readOp, readFrom } = index;
  const points = family === 'serializable' ? 1 : 2;
  const helpers = log.keys + (timed === 'nobody' ? 0 : bySession.length);
  const nodes = points * log.count + helpers;
  if (nodes * 4 > budget.cells) throw new BudgetExhaustedError('laying out the points of all transactions');
  const graph = createConstraintGraph(nodes, readOp.length + nodes);
  const problem: OrderingProblem = { index, family, order, timed, graph, points, directAnomalies: [] };
  const begin = (t: number) => points * t;
  const commit = (t: number) => points * t + points - 1;

  if (points === 2) for (const t of bySession) addConstraint(graph, begin(t), commit(t), CONSTRAINT_KIND.within, -1);
  if (order !== 'none') addSessions(problem);
  if (timed !== 'nobody') addRealTime(problem, points * log.count + log.keys, slack);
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

/** Helper i: the first i + 1 completions are over. Transactions are numbered by completion. */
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

/** Who reads a version and writes the key is the next to write it: all who read it otherwise come before. Two of them: a lost update. */
function addUpdates(problem: OrderingProblem): void {
  const { index, graph } = problem;
  const { log, bySession, readFirst, readOp, readFrom } = index;
  // By version, and by key for the start: one past the read by which it was updated.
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
        const found = readFrom[r] === INITIAL_STATE ? 'nothing' : log.valueName(log.version[op]!);
        problem.directAnomalies.push({
          rule: 'lost-update',
          operations: [op, write, other, finalWriteOf(index, index.owner[other]!, key)],
          description: `read ${log.keyName(key)} = ${found} and replaced it, as another had done that had read the same`,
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

/** Who read the start of a key comes before all who write it: reader -> helper of the key -> writer. */
function addInitialReads(problem: OrderingProblem, firstHelper: number): void {
  const { index, graph, points } = problem;
  const { log, bySession, readFirst, readOp, readFrom, writeFirst, writeOp } = index;
  const isRead = new Uint8Array(log.keys);
  // By key: one past the transaction that read the start and wrote the key. With one point each, it stands between.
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
