import { createSearchBudget, type SearchBudget } from '../../../../base/search-budget.js';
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

/**
 * An isolation level holds if the transactions' begins and commits, called points, can be ordered so that every read is
 * correct (see problem.ts). The constraints on that order are the edges of a graph. Saturation adds the edges that follow
 * from the known ones. A cycle then proves that no order exists. Without a cycle, only a search can decide.
 */

const MAX_CYCLES = 100;

/** The rounds of saturation before each quick search. A few are usually enough, so the fixed point comes last. */
const SATURATION_ROUNDS = [1, 1, Infinity];

/** A proof with this many edges is short enough that no shorter one is looked for. */
const SHORT_PROOF_EDGES = 2;

/**
 * Returns an order of the problem's points, or the anomalies that prove that none exists. It saturates the constraints
 * until they have a cycle or reach a fixed point, and then searches. Throws BudgetExhaustedError.
 */
export function solveOrderingProblem(problem: OrderingProblem, budget: SearchBudget): Int32Array | IsolationAnomaly[] {
  for (const rounds of SATURATION_ROUNDS) {
    const isAcyclic = saturateConstraints(problem, budget, rounds);
    if (!isAcyclic) return findCycleAnomalies(problem);
    const { points } = quickSearch(problem, budget);
    if (points !== undefined) return points;
  }
  return searchPolygraph(problem, budget) ?? [{ rule: 'no-order', transactions: minimizeUnorderable(problem, budget) }];
}

/**
 * Finds one cycle per strongly connected component. Cycles without the write-write edges that saturation has inferred are
 * the familiar anomalies, such as write skew and stale reads, so they are preferred unless the others have a shorter proof.
 */
function findCycleAnomalies(problem: OrderingProblem): IsolationAnomaly[] {
  const { graph, index, points, timed } = problem;
  const out = indexOutgoingEdges(graph);
  const input = { graph, log: index.log, points, isTimed: timed !== 'none' };
  const findCycles = (includeInferred: boolean) =>
    // A cycle is known to exist. A fresh budget keeps the choice of cycle independent of the remaining steps.
    findConstraintCycles(input, createSearchBudget(), MAX_CYCLES, includeInferred).map((edges) =>
      explainPointCycle(problem, out, edges),
    );
  const shortestProof = (cycles: DependencyEdge[][]) =>
    Math.min(...cycles.map((cycle) => withSupportingEdges(cycle).length));
  const withoutInferred = findCycles(false);
  const withInferred = shortestProof(withoutInferred) > SHORT_PROOF_EDGES ? findCycles(true) : withoutInferred;
  const reported = shortestProof(withInferred) < shortestProof(withoutInferred) ? withInferred : withoutInferred;
  return reported.map((cycle) => ({ rule: classifyCycle(cycle, index.log), cycle }));
}
