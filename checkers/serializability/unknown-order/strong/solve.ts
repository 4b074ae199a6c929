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

const MAX_CYCLES = 100;

/**
 * Returns an order of the problem's points, or the anomalies that prove that none exists. It saturates the constraints
 * until they have a cycle or reach a fixed point, and then searches. Throws BudgetExhaustedError.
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
 * Finds one cycle per component. Cycles without inferred ww edges are the familiar anomalies, such as write skew and
 * stale reads, so they are preferred unless the others have a shorter proof.
 */
function findCycleAnomalies(problem: OrderingProblem): IsolationAnomaly[] {
  const { graph, index, points, timed } = problem;
  const out = indexOutgoingEdges(graph);
  const input = { graph, log: index.log, points, isTimed: timed !== 'none' };
  const explained = (includeInferred: boolean) =>
    // A cycle is known to exist. A fresh budget keeps the choice of cycle independent of the remaining steps.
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
