/**
 * Under a steady load, slow members queue up and then take turns. In a wave, all of them begin an update from rest, at once or
 * during each other's first messages. In the later waves, two members hear from each other later than from the rest.
 */

import type { Scenario } from '../../../scenario/scenario.js';
import { toDuration } from './draws.js';
import { favorUpdates } from './load.js';

/** How far apart the requests of each wave are, in operation lengths. */
const WAVE_WIDTHS = [0, 0, 0.1, 0.3, 1, 0, 0.1, 0.6];
const FIRST_SLOW_WAVE = 5;

/** Returns the `workload` and `faults` of a scenario. `lengthMs` is that of one operation, and `slowPair` may be empty. */
export function arrangeInWaves(
  load: { mix: Record<string, number> },
  { nodes, definition }: Pick<Scenario, 'definition'> & { nodes: readonly unknown[] },
  lengthMs: number,
  slowPair: readonly string[],
) {
  const mix = favorUpdates(load.mix, definition);
  const gap = (nodes.length + 1) * lengthMs;
  const periods = WAVE_WIDTHS.map((width, i) => {
    const spread = Math.max(1, width * lengthMs);
    // A request that is answered at once must not be repeated many times.
    const think = { uniform: [toDuration(spread / 2), toDuration(1.5 * spread)] };
    return { at: toDuration(1 + i * gap), for: toDuration(1.6 * spread), think };
  });
  const faults = slowPair.map((from, i) => ({
    at: periods[FIRST_SLOW_WAVE].at,
    delay: toDuration(lengthMs / 2),
    only: { from, to: slowPair[1 - i] },
  }));
  const timing = { think: toDuration(2 * gap), periods, duration: toDuration(periods.length * gap) };
  return {
    workload: { ...load, mix, clients: Math.max(2, nodes.length), route: 'own', ...timing },
    ...(faults.length > 0 && { faults }),
  };
}
