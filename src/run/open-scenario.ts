import { CHECKERS } from '../../checkers/registry.js';
import type { History } from '../history/history.js';
import { loadScenario } from '../scenario/load.js';
import { parseScenario } from '../scenario/parse.js';
import type { ScenarioRegistries } from '../scenario/registries.js';
import type { Scenario } from '../scenario/scenario.js';

/** The checkers, options and rules that a scenario may refer to. */
export const SCENARIO_CONTEXT: ScenarioRegistries = {
  checkers: Object.fromEntries(
    Object.values(CHECKERS).map(({ name, options, rules }) => [name, { options, rules: Object.keys(rules) } as const]),
  ),
};

/** For scenarios from a history or an assignment input, whose operations may name unknown nodes and accounts. */
export const RECORDED_SCENARIO_CONTEXT: ScenarioRegistries = { ...SCENARIO_CONTEXT, allowUnknownNames: true };

/** Reads a scenario file. Throws ScenarioError. */
export function openScenario(path: string): Scenario {
  return loadScenario(path, SCENARIO_CONTEXT);
}

/** Parses the scenario that is embedded in a history. Throws ScenarioError if this version does not accept it. */
export function parseRecordedScenario(history: History, file: string): Scenario {
  return parseScenario(JSON.stringify(history.header.scenario), `the scenario in ${file}`, RECORDED_SCENARIO_CONTEXT);
}
