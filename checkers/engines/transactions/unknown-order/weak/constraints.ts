import type { DirectAnomaly } from '../../result.js';
import { addConstraint, CONSTRAINT_KIND, type ConstraintGraph } from '../constraint-graph.js';
import { INITIAL_STATE } from '../reads-from.js';

/**
 * The constraints that a weak level puts on the commit order, by the axioms of Biswas and Enea (OOPSLA 2019, figure 2).
 * If t3 reads x from t1, every other writer t2 of x that is visible to this read must commit before t1. t2 is visible
 * if:
 *
 * - read-committed: t3 read from t2 earlier;
 * - read-atomic: t3 reads from t2 at any point, or follows t2 in its session;
 * - causal: a path of those two relations leads from t2 to t3.
 *
 * The history satisfies the level exactly when the graph has no cycle and there is no stale read of an initial state.
 * For logs without `enforcesSessionOrder`, read-committed is Adya's PL-2, and only the reads-from edges count.
 */
export interface WeakConstraints {
  graph: ConstraintGraph;
  /** Reads that returned the initial state although `writer` was visible to them. */
  staleInitialReads: { read: number; writer: number }[];
  directAnomalies: DirectAnomaly[];
}

/** Any one of them proves the violation, so there is no need to collect all. */
const MAX_STALE_INITIAL_READS = 100;

/** Requires that t2 commits before t1, because `read` read from t1 although t2 wrote the same key and was visible. */
export function requireCommitOrder(constraints: WeakConstraints, t2: number, t1: number, read: number): void {
  if (t1 !== INITIAL_STATE) addConstraint(constraints.graph, t2, t1, CONSTRAINT_KIND.ww, read);
  else if (constraints.staleInitialReads.length < MAX_STALE_INITIAL_READS)
    constraints.staleInitialReads.push({ read, writer: t2 });
}
