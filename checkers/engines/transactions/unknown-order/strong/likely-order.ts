import { TX_OUTCOME } from '../../../../../src/history/transactions/model.js';
import { type OutgoingEdges, sortConstraintGraph } from '../constraint-graph.js';
import { beginPoint, commitPoint, type OrderingProblem } from './problem.js';

/**
 * Guesses the commit order of the transactions that write. Each is placed at its completion, or earlier if a
 * transaction that must follow it completed earlier. Without real time, all sessions are assumed to run at a steady
 * pace.
 *
 *     a completed at event 5 and b at event 9, but b must precede a     b, a
 */
export function estimateCommitOrder(problem: OrderingProblem, out: OutgoingEdges): Int32Array {
  const { graph, index } = problem;
  const { log, bySession, sessionFirst, writeFirst } = index;
  const times = new Float64Array(graph.nodes).fill(Infinity);
  for (let s = 0; s < log.sessions; s++) {
    const begin = sessionFirst[s]!;
    const end = sessionFirst[s + 1]!;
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
