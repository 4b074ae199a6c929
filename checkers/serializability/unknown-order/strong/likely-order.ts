import { TX_OUTCOME } from '../../../../src/history/transactions/model.js';
import { type OutgoingEdges, sortConstraintGraph } from '../constraint-graph.js';
import { beginPoint, commitPoint, type OrderingProblem } from './problem.js';

/**
 * The transactions that write, in the order in which they most likely committed, a first guess and no more: each when it
 * was said to have, or before all that waits for it. Without real time all sessions are taken to go at an even pace.
 *
 *     a ended at row 5, b at row 9, and b must come before a     b, a
 */
export function estimateCommitOrder(problem: OrderingProblem, out: OutgoingEdges): Int32Array {
  const { graph, index } = problem;
  const { log, bySession, sessionFirst, writeFirst } = index;
  const times = new Float64Array(graph.nodes).fill(Infinity);
  for (let s = 0; s < log.sessions; s++) {
    const [begin, end] = [sessionFirst[s]!, sessionFirst[s + 1]!];
    for (let i = begin; i < end; i++) {
      const t = bySession[i]!;
      const hasCompleted = log.outcome[t] === TX_OUTCOME.ok && log.completed[t]! >= 0;
      const time = !log.hasRealTime ? (i - begin) / (end - begin) : hasCompleted ? log.completed[t]! : Infinity;
      times[beginPoint(problem, t)] = times[commitPoint(problem, t)] = time;
    }
  }
  const order = sortConstraintGraph(graph, out);
  const position = new Int32Array(graph.nodes);
  for (let i = order.length - 1; i >= 0; i--) {
    const node = order[i]!;
    position[node] = i;
    for (let e = out.first[node]!; e < out.first[node + 1]!; e++) {
      const next = times[graph.to[out.list[e]!]!]!;
      if (next < times[node]!) times[node] = next;
    }
  }
  const commitTime = (t: number) => times[commitPoint(problem, t)]!;
  const writers = bySession.filter((t) => writeFirst[t]! < writeFirst[t + 1]!);
  return writers.sort(
    (a, b) => commitTime(a) - commitTime(b) || position[commitPoint(problem, a)]! - position[commitPoint(problem, b)]!,
  );
}
