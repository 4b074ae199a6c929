import type { TrialTest } from '../../../history/trial-events.js';
import { documentOf } from '../../../scenario/overrides.js';
import type { Scenario } from '../../../scenario/scenario.js';
import { withPlan } from '../../../scenario/section.js';
import { maskSecrets } from '../../../support/secrets/redact.js';
import { trialsOf, trialsSection } from './trials.js';

/** Returns a copy of the scenario with only the requests of one trial, which runs first. */
export function withOnlyTrial({ lines: _lines, ...scenario }: Scenario, { list, index, name }: TrialTest): Scenario {
  // The name may quote a key or a path, and the copy is written to a file that users commit.
  const first = maskSecrets(name);
  const trials = trialsOf(scenario)!;
  const { races, breaks, first: _earlier, ...settings } = documentOf(scenario).trials as Record<string, unknown[]>;
  return {
    ...withPlan(scenario, trialsSection, { ...trials, races: [], breaks: [], [list]: [trials[list][index]], first }),
    source: { ...documentOf(scenario), trials: { [list]: [{ races, breaks }[list][index]], first, ...settings } },
  };
}

/** Returns a copy of the scenario that runs one of its tests first. With `fresh`, each trial gets fresh members. */
export function withFirstTrial(
  { lines: _lines, ...scenario }: Scenario,
  first: string | undefined,
  fresh = false,
): Scenario {
  const document = documentOf(scenario);
  const settings = { ...(fresh && { fresh }), ...(first !== undefined && { first: maskSecrets(first) }) };
  const source = { ...document, trials: { ...(document.trials as object), ...settings } };
  return { ...withPlan(scenario, trialsSection, { ...trialsOf(scenario)!, ...settings }), source };
}
