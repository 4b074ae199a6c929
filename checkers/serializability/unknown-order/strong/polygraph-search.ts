import { BudgetExhaustedError, type SearchBudget, spendSteps } from '../../../core/search-budget.js';
import { addConstraint, indexOutgoingEdges, sortConstraintGraph } from '../constraint-graph.js';
import { CONSTRAINT_KIND } from '../weak/infer-constraints.js';
import { beginPoint, commitPoint, type OrderingProblem } from './problem.js';
import { saturateConstraints } from './saturate.js';
import { searchPointOrder } from './search.js';
import type { WriterConflict } from './search-state.js';

/** What is forced is worked out after so many decisions, and whenever one was wrong. */
const SATURATE_EVERY = 20;

/**
 * Searches an order of the points of a problem in which what is forced has no cycle, by deciding which of two writers of a key is
 * first: a guess, until something stands in its way; then a decision about that, and what is forced by it; where that has a
 * cycle, the other way round; where that has one too, the decision before (the polygraph search of Tan et al., "Cobra: making
 * transactional key-value stores verifiably serializable", OSDI 2020, with a dive in place of a solver's heuristics).
 * Undefined: there is none. Leaves the graph as it was.
 *
 *     a and b wrote x, and b is in the way of who must read what a wrote
 *     b first; if then something forced has a cycle, a first; if that has one, too, the decision before
 */
export function searchPolygraph(problem: OrderingProblem, budget: SearchBudget): Int32Array | undefined {
  const { graph } = problem;
  const initialEdges = graph.edges;
  // How many edges there were before, what was decided about, and whether it may still be taken the other way round.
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
        // Nothing else to decide about: by what was decided there is an order, or there is none.
        const exhaustive = searchPointOrder(problem, budget);
        if (exhaustive.points !== undefined) return exhaustive.points;
        if (exhaustive.isOutOfBudget) throw new BudgetExhaustedError('looking for what stands in the way of an order');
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

/** Adds what a decision says: that `late` is first, or that it is not. */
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
