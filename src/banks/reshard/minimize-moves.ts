import { findInitialPartition } from './initial-partition.js';
import { improvePartition, moveRegions } from './multilevel.js';
import { betterPartition, createPartition, moveCountOf, type VertexPartition } from './partition.js';
import { refinePartition, runRefinementPass } from './refine.js';
import { relabelParts } from './relabel.js';
import type { SearchContext } from './search-context.js';

/** How far each round of `exchangeMoves` may exceed the limit before it trims the plan again. */
const OVERSHOOT_FACTORS = [1, 2, 1.5, 1.25, 1.25, 1.1, 1.1, 1.05];
const MAX_RANDOM_STARTS = 12;
const RANDOM_START_EFFORT = 200_000;

/** Takes back the moves that the cut does not need, or that save less than the minimum gain. */
export function minimizeMoves(partition: VertexPartition, context: SearchContext): VertexPartition {
  const homebound = { ...context, prefersHome: true };
  const relabeled = relabelParts(partition, context.goal);
  const result = improvePartition(moveRegions(relabeled, homebound), homebound);
  let hasImproved = true;
  while (hasImproved) hasImproved = runRefinementPass(result, homebound, 'homeward');
  return result;
}

/**
 * Returns a partition within the limit on moves. A few moves are best found by growing the plan from the current
 * placement, and many by trimming the unlimited plan. A small hypergraph leaves time for random starting points too.
 */
export function fitMoveLimit(current: VertexPartition, unlimited: VertexPartition, context: SearchContext) {
  const { goal, effort } = context;
  if (moveCountOf(unlimited, goal) <= goal.maxMoves) return unlimited;
  const deadline = effort.spent + RANDOM_START_EFFORT;
  let best = current;
  const tryFrom = (start: VertexPartition) => {
    best = betterPartition(best, exchangeMoves(start, { ...context, prefersHome: true }), goal);
  };
  tryFrom(current);
  tryFrom(unlimited);
  for (let n = 0; n < MAX_RANDOM_STARTS && effort.spent < deadline; n++)
    tryFrom(findInitialPartition(current.graph, context, 0));
  return best;
}

/** Repeatedly makes too many moves and takes back the weakest, which exchanges poor moves for better ones. */
function exchangeMoves(start: VertexPartition, context: SearchContext): VertexPartition {
  const { goal } = context;
  let best = start;
  for (const factor of OVERSHOOT_FACTORS) {
    const trial = createPartition(best.graph, best.partOf.slice());
    const relaxed = { ...goal, maxMoves: Math.ceil(factor * goal.maxMoves) };
    if (factor > 1) refinePartition(trial, { ...context, goal: relaxed });
    runRefinementPass(trial, context, 'homeward');
    refinePartition(trial, context);
    best = betterPartition(best, trial, goal);
  }
  return best;
}
