import type { Transactions } from '../../../../src/history/transactions/model.js';
import type { SearchBudget } from '../../../base/search-budget.js';
import { findStronglyConnected } from '../graph/components.js';
import {
  buildDependencyGraph,
  type DependencyGraph,
  EDGE_TYPE,
  withTransitiveSessions,
} from '../graph/dependency-graph.js';
import { findRealTimeConflicts } from '../graph/real-time-conflicts.js';
import { findShortestCycle } from '../graph/shortest-cycle.js';
import type { ConstraintGraph } from './constraint-graph.js';
import { CONSTRAINT_KIND } from './constraint-graph.js';

const TYPES: Readonly<Record<number, number>> = {
  [CONSTRAINT_KIND.so]: EDGE_TYPE.so,
  [CONSTRAINT_KIND.wr]: EDGE_TYPE.wr,
  [CONSTRAINT_KIND.ww]: EDGE_TYPE.ww,
  [CONSTRAINT_KIND.rw]: EDGE_TYPE.rw,
  [CONSTRAINT_KIND.rt]: EDGE_TYPE.rt,
  [CONSTRAINT_KIND.overlap]: EDGE_TYPE.ww,
  [CONSTRAINT_KIND.within]: EDGE_TYPE.help,
};

/**
 * A constraint graph whose first nodes are the transactions' points, `points` per transaction. The other nodes are
 * helpers.
 */
export interface CycleSearchInput {
  graph: ConstraintGraph;
  log: Transactions;
  points: 1 | 2;
  /** Whether the graph has real-time edges. */
  isTimed: boolean;
}

/**
 * Returns a shortest cycle of each strongly connected component, as a list of constraint edges. It uses the search in
 * graph/shortest-cycle.ts, in which edges out of helpers, further session edges and `within` edges add no length.
 *
 *     commit a -rt-> helper -> begin b -within-> commit b -ww-> commit a     length 2
 */
export function findConstraintCycles(
  input: CycleSearchInput,
  budget: SearchBudget,
  limit: number,
  includeInferred: boolean,
): number[][] {
  const mask = EDGE_TYPE.wr | EDGE_TYPE.rw | EDGE_TYPE.so | EDGE_TYPE.rt | (includeInferred ? EDGE_TYPE.ww : 0);
  const dependencies = toDependencyGraph(input);
  const cycles: number[][] = [];
  for (const component of findStronglyConnected(dependencies, mask, budget).slice(0, limit)) {
    const subgraph = inducedSubgraph(dependencies, component);
    const transactionOf = (vertex: number) => Math.floor(component[vertex]! / input.points);
    const preferredStarts = input.isTimed ? findRealTimeConflicts(subgraph, input.log, transactionOf) : [];
    cycles.push(
      findShortestCycle(subgraph, { mask }, { budget, preferredStarts })!.labels!.filter((edge) => edge >= 0),
    );
  }
  return cycles;
}

function toDependencyGraph({ graph, log, points }: CycleSearchInput): DependencyGraph {
  const { nodes, edges, from, to, kind } = graph;
  const pointCount = points * log.count;
  const dependencies = buildDependencyGraph(
    nodes,
    pointCount,
    (edge) => {
      for (let e = 0; e < edges; e++)
        edge(from[e]!, to[e]!, from[e]! < pointCount ? TYPES[kind[e]!]! : EDGE_TYPE.help, e);
    },
    true,
  );
  return withTransitiveSessions(dependencies, (begin) => begin + points - 1);
}

/** `vertices` must be in ascending order. */
function inducedSubgraph(
  { transactions, first, to, type, label }: DependencyGraph,
  vertices: Int32Array,
): DependencyGraph {
  const newIds = new Map<number, number>();
  for (const [i, a] of vertices.entries()) newIds.set(a, i);
  return buildDependencyGraph(
    vertices.length,
    vertices.filter((a) => a < transactions).length,
    (edge) => {
      for (const [i, a] of vertices.entries()) {
        for (let e = first[a]!; e < first[a + 1]!; e++) {
          const b = newIds.get(to[e]!);
          if (b !== undefined) edge(i, b, type[e]!, label![e]!);
        }
      }
    },
    true,
  );
}
