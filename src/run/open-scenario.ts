import { CHECKERS } from '../../checkers/registry.js';
import type { History } from '../history/history.js';
import { loadScenario } from '../scenario/load.js';
import { parseScenario } from '../scenario/parse.js';
import type { ScenarioRegistries } from '../scenario/registries.js';
import type { Scenario } from '../scenario/scenario.js';

/** All that a scenario of this version may speak of. */
export const SCENARIO_CONTEXT: ScenarioRegistries = {
  checkers: Object.fromEntries(
    Object.values(CHECKERS).map(({ name, options, rules }) => [name, { options, rules: Object.keys(rules) } as const]),
  ),
};

/** The same for scenarios that a record or an original input gives: whom they name, they name. */
export const RECORDED_SCENARIO_CONTEXT: ScenarioRegistries = { ...SCENARIO_CONTEXT, allowUnknownNames: true };

/** Reads a scenario file. Throws ScenarioError. */
export function openScenario(path: string): Scenario {
  return loadScenario(path, SCENARIO_CONTEXT);
}

/** The scenario that a history was recorded from. Throws ScenarioError where it is none of this version. */
export function parseRecordedScenario(history: History, file: string): Scenario {
  return parseScenario(JSON.stringify(history.header.scenario), `the scenario in ${file}`, RECORDED_SCENARIO_CONTEXT);
}
