import type { SearchBudget } from '../../../../base/search-budget.js';
import { classifyCycle } from '../../anomalies.js';
import type { IsolationLevel } from '../../levels.js';
import type { IsolationAnomaly, IsolationResult } from '../../result.js';
import { certifyUnknownOrderFailure } from '../certify.js';
import { indexOutgoingEdges, sortConstraintGraph } from '../constraint-graph.js';
import { findConstraintCycles } from '../find-cycles.js';
import type { ReadsFromIndex } from '../reads-from.js';
import { explainStaleInitialRead, explainWeakCycle, type WeakExplainContext } from './explain.js';
import { inferWeakConstraints } from './infer-constraints.js';

const MAX_CYCLES = 100;

/**
 * Checks `read-committed`, `read-atomic` and `causal`. If the inferred constraints have no cycle, any topological order
 * is valid.
 */
export function checkWeakLevel(
  index: ReadsFromIndex,
  level: IsolationLevel,
  family: 'read-committed' | 'read-atomic' | 'causal',
  respectsSessions: boolean,
  budget: SearchBudget,
  counts: Record<string, number>,
): IsolationResult {
  const { graph, staleInitialReads, directAnomalies } = inferWeakConstraints(index, family, respectsSessions, budget);
  counts.edges = graph.edges;
  const out = indexOutgoingEdges(graph);
  const order = sortConstraintGraph(graph, out);
  const anomalies: IsolationAnomaly[] = [...index.directAnomalies, ...directAnomalies];
  const context: WeakExplainContext = { graph, out, index, family };
  for (const { read, writer } of staleInitialReads) {
    const cycle = explainStaleInitialRead(context, read, writer);
    anomalies.push({ rule: classifyCycle(cycle, index.log), cycle });
  }
  if (order.length < graph.nodes) {
    for (const edges of findConstraintCycles(
      { graph, log: index.log, points: 1, isTimed: false },
      budget,
      MAX_CYCLES,
      true,
    )) {
      const cycle = explainWeakCycle(context, edges);
      anomalies.push({ rule: classifyCycle(cycle, index.log), cycle });
    }
  }
  if (anomalies.length > 0)
    return { anomalies, certificate: certifyUnknownOrderFailure(index, level, anomalies), counts };
  const commits: number[] = [];
  for (let i = 0; i < order.length; i++) if (index.committed[order[i]!] === 1) commits.push(order[i]!);
  return { anomalies, certificate: { kind: 'commit-order', level, transactions: commits }, counts };
}
