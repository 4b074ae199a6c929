import { withSeed } from '../scenario/overrides.js';
import type { Scenario } from '../scenario/scenario.js';
import { generateScenario, type ScenarioSpace } from './generate/generate.js';

/** What a generator needs besides its pilot scenario. It is plain JSON, and names no program. */
export type GeneratorInputs = Omit<ScenarioSpace, 'pilot'>;

/**
 * What gives an exploration the scenario of each seed. With `generator`, this scenario is only the pilot, which names the
 * system and the programs.
 */
export type ScenarioSource = Scenario & { generator?: GeneratorInputs };

export function scenarioOfSeed({ generator, ...scenario }: ScenarioSource, seed: number): Scenario {
  if (generator === undefined) return withSeed(scenario, seed);
  return generateScenario({ pilot: scenario, ...generator }, seed);
}
