import { withSeed } from '../../../scenario/overrides.js';
import type { Scenario } from '../../../scenario/scenario.js';
import { withPlan } from '../../../scenario/section.js';
import { courseOf } from '../../courses/banks/courses.js';
import { programOf, programSection } from '../../courses/program/section.js';
import type { ScenarioSpace } from '../generate/generate.js';
import { generateScenario } from '../generate/plans.js';

/** What a generator needs besides its pilot scenario. It is plain JSON, and names no program. */
export type GeneratorInputs = Omit<ScenarioSpace, 'pilot'>;

/**
 * What gives an exploration the scenario of each seed. With `generator`, this scenario is only the pilot, which names the
 * system and the programs. `known` are the digests of the findings that do not fail the exploration.
 */
export type ScenarioSource = Scenario & { generator?: GeneratorInputs; known?: string[] | undefined };

export function scenarioOfSeed({ generator, known: _, ...scenario }: ScenarioSource, seed: number): Scenario {
  if (generator !== undefined) return generateScenario({ pilot: scenario, ...generator }, seed);
  const { definition } = scenario;
  const program = programOf(scenario);
  if (!program?.isGenerated) return withSeed(scenario, seed);
  const text = courseOf(definition)!.inputGenerator!.generate(seed);
  const document = scenario.source as { program: object };
  const source = { ...document, program: { ...document.program, input: text } };
  return withSeed(
    withPlan({ ...scenario, source }, programSection, { ...program, input: { ...program.input, text } }),
    seed,
  );
}

/** Whether each seed has a scenario of its own, which must be saved in order to run it again. */
export function generatesScenarios(scenario: ScenarioSource): boolean {
  return scenario.generator !== undefined || programOf(scenario)?.isGenerated === true;
}
