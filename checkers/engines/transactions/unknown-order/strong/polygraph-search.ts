import { BudgetExhaustedError, type SearchBudget, spendSteps } from '../../../../base/search-budget.js';
import { addConstraint, CONSTRAINT_KIND, indexOutgoingEdges, sortConstraintGraph } from '../constraint-graph.js';
import { beginPoint, commitPoint, type OrderingProblem } from './problem.js';
import { saturateConstraints } from './saturate.js';
import { searchPointOrder } from './search.js';
import type { WriterConflict } from './search-state.js';

/** The constraints are saturated after this many decisions, and after every backtrack. */
const SATURATE_EVERY = 20;

/**
 * Searches for an order of points by deciding, pair by pair, which of two writers of a key commits first. This is the
 * polygraph search of Tan et al., "Cobra: making transactional key-value stores verifiably serializable", OSDI 2020.
 * Instead of a solver's heuristics, a greedy search runs until it is blocked, and the blocking pair becomes the next
 * decision.
 *
 * Returns undefined if no order exists. Restores the graph before it returns.
 *
 *     a and b wrote x, and b is blocked by a pending reader of a's write
 *     try b first; if that creates a cycle, try a first; if that does too, revise the previous decision
 */
export function searchPolygraph(problem: OrderingProblem, budget: SearchBudget): Int32Array | undefined {
  const { graph } = problem;
  const initialEdges = graph.edges;
  // For each decision: the number of edges before it, its conflict, and whether the opposite choice is still untried.
  const decisions: { edges: number; conflict: WriterConflict; canFlip: boolean }[] = [];
  const isDecided = (conflict: WriterConflict) => decisions.some((other) => isSame(other.conflict, conflict));
  try {
    for (let sinceSaturation = SATURATE_EVERY; ; sinceSaturation++) {
      spendSteps(budget, graph.edges, 'deciding which of two writers is first');
      const isDue = sinceSaturation >= SATURATE_EVERY;
      if (isDue) sinceSaturation = 0;
      if (
        isDue
          ? saturateConstraints(problem, budget)
          : sortConstraintGraph(graph, indexOutgoingEdges(graph)).length === graph.nodes
      ) {
        const { points, conflict } = searchPointOrder(problem, budget, isDecided);
        if (points !== undefined) return points;
        if (conflict !== undefined) {
          decisions.push({ edges: graph.edges, conflict, canFlip: true });
          decide(problem, conflict, true);
          continue;
        }
        // No undecided conflict is left, so an exhaustive search determines whether these decisions allow an order.
        const exhaustive = searchPointOrder(problem, budget);
        if (exhaustive.points !== undefined) return exhaustive.points;
        if (exhaustive.isOutOfBudget) throw new BudgetExhaustedError('searching for an order');
      }
      while (decisions.at(-1)?.canFlip === false) decisions.pop();
      const last = decisions.at(-1);
      if (last === undefined) return undefined;
      last.canFlip = false;
      graph.edges = last.edges;
      decide(problem, last.conflict, false);
      sinceSaturation = SATURATE_EVERY;
    }
  } finally {
    graph.edges = initialEdges;
  }
}

/** Adds the constraint for a decision: `late` commits before `early`, or it does not. */
function decide(problem: OrderingProblem, { early, late, read, key }: WriterConflict, isLateFirst: boolean): void {
  const { graph, index, family } = problem;
  const addBefore = (a: number, b: number) => {
    const target = family === 'snapshot-isolation' ? beginPoint(problem, b) : commitPoint(problem, b);
    addConstraint(graph, commitPoint(problem, a), target, CONSTRAINT_KIND.overlap, key);
  };
  if (isLateFirst) addBefore(late, early);
  else if (read === undefined) addBefore(early, late);
  else
    addConstraint(graph, beginPoint(problem, index.owner[read]!), commitPoint(problem, late), CONSTRAINT_KIND.rw, read);
}

function isSame(a: WriterConflict, b: WriterConflict): boolean {
  return a.early === b.early && a.late === b.late && a.read === b.read && a.key === b.key;
}
