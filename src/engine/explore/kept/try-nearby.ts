import type { CheckOverrides } from '../../run/check-run.js';
import { SCENARIO_CONTEXT } from '../../run/open-scenario.js';
import { parseScenario } from '../../scenario/parse.js';
import type { Scenario } from '../../scenario/scenario.js';
import { ScenarioError } from '../../scenario/scenario-error.js';
import type { ScenarioFields } from '../shrink/candidate.js';
import type { VariantResult } from '../variants/variant.js';
import { openVariantRunner, type VariantRequest, type VariantRunnerOptions } from '../variants/variant-runner.js';
import { createNearbySchedule } from './nearby-schedule.js';

/** Returns undefined if the changed times make the scenario invalid. */
export function openNearbySchedule(exact: Scenario, index: number): Scenario | undefined {
  const { source, file, definition, nodes, client } = exact;
  const text = JSON.stringify(createNearbySchedule(source as ScenarioFields, index));
  try {
    return { ...parseScenario(text, file, SCENARIO_CONTEXT, definition), nodes, ...(client && { client }) };
  } catch (error) {
    if (error instanceof ScenarioError) return undefined;
    throw error;
  }
}

/** Yields the results of the nearby schedules 1 to `count`, in order. */
export async function* tryNearbySchedules(
  exact: Scenario,
  count: number,
  { jobs, signal, overrides }: VariantRunnerOptions & { overrides: CheckOverrides },
): AsyncGenerator<VariantResult & { index: number }> {
  const requests = Array.from(
    { length: count },
    (_, i): VariantRequest => ({
      key: String(i + 1),
      build() {
        const scenario = openNearbySchedule(exact, i + 1);
        return scenario && { scenario, maxEvents: Infinity, overrides };
      },
    }),
  );
  // A checker that has been loaded cannot be sent to a worker.
  const isPortable = (overrides.checkers ?? []).every((checker) => typeof checker === 'string');
  const runner = openVariantRunner(exact, { jobs: isPortable ? jobs : undefined, signal });
  try {
    for (let index = 1; index <= count && !signal?.aborted; index++) {
      const result = await runner.run(requests[index - 1], requests.slice(index));
      if (result !== undefined) yield { ...result, index };
    }
  } finally {
    await runner.close();
  }
}
