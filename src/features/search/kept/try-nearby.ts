import type { CheckOverrides } from '../../../run/check-run.js';
import { SCENARIO_CONTEXT } from '../../../run/open-scenario.js';
import { parseScenario } from '../../../scenario/parse.js';
import type { Scenario } from '../../../scenario/scenario.js';
import { ScenarioError } from '../../../scenario/scenario-error.js';
import { withPlan } from '../../../scenario/section.js';
import { locatedPartsOf } from '../../../scenario/source-lines.js';
import type { VariantResult } from '../variants/variant.js';
import { openVariantRunner, type VariantRequest, type VariantRunnerOptions } from '../variants/variant-runner.js';
import type { KeptSchedule } from './nearby-schedule.js';
import { keptSection } from './section.js';

/** Returns undefined if the changed times make the scenario invalid. */
export function openNearbySchedule(
  exact: Scenario,
  { document }: Pick<KeptSchedule, 'document'>,
): Scenario | undefined {
  const { file, definition, nodes, client, lines } = exact;
  try {
    // The history still tells the checkers what the file was kept for.
    const parsed = parseScenario(JSON.stringify(document), file, SCENARIO_CONTEXT, definition);
    const scenario = withPlan(parsed, keptSection, undefined);
    // Reports must cite the file, not the text that was parsed here.
    const parts = locatedPartsOf(exact);
    for (const [i, part] of locatedPartsOf(scenario).entries()) part.where = parts[i].where;
    return { ...scenario, nodes, ...(lines && { lines }), ...(client && { client }) };
  } catch (error) {
    if (error instanceof ScenarioError) return undefined;
    throw error;
  }
}

/** Yields the results of the schedules in order. `index` counts from 1. */
export async function* tryNearbySchedules(
  exact: Scenario,
  schedules: readonly KeptSchedule[],
  { jobs, signal, overrides }: VariantRunnerOptions & { overrides: CheckOverrides },
): AsyncGenerator<VariantResult & { index: number }> {
  const requests = schedules.map(
    (schedule, i): VariantRequest => ({
      key: String(i + 1),
      build() {
        const scenario = openNearbySchedule(exact, schedule);
        return scenario && { scenario, maxEvents: Infinity, overrides };
      },
    }),
  );
  // A checker that has been loaded cannot be sent to a worker.
  const isPortable = (overrides.checkers ?? []).every((checker) => typeof checker === 'string');
  const runner = openVariantRunner(exact, { jobs: isPortable ? jobs : undefined, signal });
  try {
    for (let index = 1; index <= schedules.length && !signal?.aborted; index++) {
      const result = await runner.run(requests[index - 1], requests.slice(index));
      if (result !== undefined) yield { ...result, index };
    }
  } finally {
    await runner.close();
  }
}
