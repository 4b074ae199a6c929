import { type Divergence, repeatThoroughly } from '../../src/engine/explore/determinism.js';
import type { RunResult } from '../../src/engine/run/result.js';
import { runInSimulation } from '../../src/engine/run/simulate.js';
import type { Scenario } from '../../src/engine/scenario/scenario.js';

/** Runs a scenario and repeats it, unless it hangs. */
export function runTwice(scenario: Scenario): { result: RunResult; divergence: Divergence | undefined } {
  const result = runInSimulation(scenario);
  return { result, divergence: result.hung ? undefined : repeatThoroughly(scenario, result.bytes!) };
}
