import { createSearchBudget, type SearchBudget } from '../../../core/search-budget.js';
import { classifyCycle, withSupportingEdges } from '../../anomalies.js';
import type { DependencyEdge, IsolationAnomaly } from '../../result.js';
import { indexOutgoingEdges } from '../constraint-graph.js';
import { findConstraintCycles } from '../find-cycles.js';
import { explainPointCycle } from './explain.js';
import { minimizeUnorderable } from './minimize.js';
import { searchPolygraph } from './polygraph-search.js';
import type { OrderingProblem } from './problem.js';
import { quickSearch } from './quick-search.js';
import { saturateConstraints } from './saturate.js';

/** So many cycles are told at most. */
const MAX_CYCLES = 100;

/**
 * An order of the points of a problem, or what shows that there is none: what is forced, until it has a cycle or stands
 * still; then the search, as long as the budget lasts. Throws OutOfBudget.
 */
export function solveOrderingProblem(problem: OrderingProblem, budget: SearchBudget): Int32Array | IsolationAnomaly[] {
  for (const rounds of [1, 1, Infinity]) {
    if (!saturateConstraints(problem, budget, rounds)) return findCycleAnomalies(problem);
    const { points } = quickSearch(problem, budget);
    if (points !== undefined) return points;
  }
  return searchPolygraph(problem, budget) ?? [{ rule: 'no-order', transactions: minimizeUnorderable(problem, budget) }];
}

/**
 * A cycle of each knot. Those for which no order of writes had to be inferred by contradiction are what people call a write
 * skew or a stale read, and are told unless their proofs take more steps than those of others.
 */
function findCycleAnomalies(problem: OrderingProblem): IsolationAnomaly[] {
  const { graph, index, points, timed } = problem;
  const out = indexOutgoingEdges(graph);
  const input = { graph, log: index.log, points, isTimed: timed !== 'nobody' };
  const explained = (includeInferred: boolean) =>
    // That there is a cycle is known; which one to tell must not depend on what is left of the budget.
    findConstraintCycles(input, createSearchBudget(), MAX_CYCLES, includeInferred).map((edges) =>
      explainPointCycle(problem, out, edges),
    );
  const shortestProof = (cycles: DependencyEdge[][]) =>
    Math.min(...cycles.map((cycle) => withSupportingEdges(cycle).length));
  const withoutInferred = explained(false);
  const withInferred = shortestProof(withoutInferred) > 2 ? explained(true) : withoutInferred;
  const reported = shortestProof(withInferred) < shortestProof(withoutInferred) ? withInferred : withoutInferred;
  return reported.map((cycle) => ({ rule: classifyCycle(cycle, index.log), cycle }));
}
