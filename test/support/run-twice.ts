import { repeatThoroughly } from '../../src/run/determinism.js';
import type { Divergence } from '../../src/run/divergence.js';
import type { RunResult } from '../../src/run/result.js';
import { runInSimulation } from '../../src/run/simulate-in-memory.js';
import type { Scenario } from '../../src/scenario/scenario.js';

/** Runs a scenario and repeats it, unless it hangs. */
export function runTwice(scenario: Scenario): { result: RunResult; divergence: Divergence | undefined } {
  const result = runInSimulation(scenario);
  return { result, divergence: result.hung ? undefined : repeatThoroughly(scenario, result.bytes!) };
}
