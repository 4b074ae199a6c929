/**
 * Some checks search for an explanation of a history, and give up if it has too many operations. A search then replaces the run by a
 * smaller one, with the same faults and a quarter of the load. That run has a seed of its own, so that it can be repeated and shrunk
 * like any other: the smaller versions of seed 85 are 1000000000000085 and 2000000000000085.
 */

import { parseDuration } from '../../../hosts/node-api/duration.js';
import type { Scenario } from '../../../scenario/scenario.js';
import { toDuration } from './draws.js';
import { deriveScenario } from './setups.js';

type Fields = Record<string, unknown>;

export const SMALLER_SEED_STEP = 1e15;
/** A third reduction would leave too little to examine. */
const MAX_REDUCTIONS = 2;
const REDUCTION_FACTOR = 4;
const MIN_IN_DOUBT = 2;
const USUAL_IN_DOUBT = 16;

function countReductions(seed: number): number {
  const count = Math.floor(seed / SMALLER_SEED_STEP);
  return count > MAX_REDUCTIONS ? 0 : count;
}

/** Returns undefined if a seed has no smaller version. */
export function findSmallerSeed(seed: number): number | undefined {
  return seed < MAX_REDUCTIONS * SMALLER_SEED_STEP ? seed + SMALLER_SEED_STEP : undefined;
}

/** Returns the seed of which this one is a smaller version, or else itself. */
export function originalSeedOf(seed: number): number {
  return seed - countReductions(seed) * SMALLER_SEED_STEP;
}

/** Returns the version for `seed` of the scenario that its original seed has generated. */
export function reduceScenario(pilot: Scenario, original: Scenario, seed: number): Scenario {
  const factor = REDUCTION_FACTOR ** countReductions(seed);
  if (factor === 1) return original;
  const { nodes: _, workload, ...fields } = original.source as Fields & { workload: Fields & { periods?: Fields[] } };
  const { operations, periods, maxInDoubt = USUAL_IN_DOUBT } = workload;
  const slowDown = (load: Fields) => ({ ...load, think: multiplySpan(load.think, factor) });
  const reduced = {
    ...slowDown(workload),
    ...(periods && { periods: periods.map(slowDown) }),
    ...(operations !== undefined && {
      operations: Math.max(original.workload!.clients, Math.ceil(Number(operations) / factor)),
    }),
    maxInDoubt: Math.max(MIN_IN_DOUBT, Math.ceil(Number(maxInDoubt) / factor)),
  };
  return deriveScenario(pilot, original.nodes.length, { ...fields, seed, workload: reduced });
}

/** `span` is a duration, or a distribution as a scenario writes it. */
function multiplySpan(span: unknown, factor: number): unknown {
  if (span === undefined) return undefined;
  if (Array.isArray(span)) return span.map((one) => multiplySpan(one, factor));
  if (typeof span !== 'object') return toDuration((parseDuration(span)! / 1e6) * factor);
  return Object.fromEntries(Object.entries(span!).map(([key, one]) => [key, multiplySpan(one, factor)]));
}
