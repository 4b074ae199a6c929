import { existsSync } from 'node:fs';
import { dirname, resolve } from 'node:path';
import { CHECKERS } from '../../checkers/registry.js';
import type { History } from '../history/history.js';
import { toStoredScenario } from '../history/revision.js';
import { loadScenarios } from '../scenario/load.js';
import { parseScenario, requireOneScenario } from '../scenario/parse.js';
import type { ScenarioRegistries } from '../scenario/registries.js';
import type { Scenario } from '../scenario/scenario.js';
import { ScenarioError } from '../scenario/scenario-error.js';
import { listPlannedRows, planOf, SECTIONS, withPlan } from '../scenario/section.js';
import { stringifyExactJson } from '../support/exact-numbers.js';
import { fileOfScenarioPath } from '../support/scenario-path.js';
import type { System } from '../system/system.js';
import { openSystemFile, systemReference } from './open-system.js';

/** The checkers, options and rules that a scenario may refer to. */
export const SCENARIO_CONTEXT: ScenarioRegistries = { checkers: CHECKERS };

/** For scenarios from a history or an assignment input, whose operations may name unknown nodes and accounts. */
export const RECORDED_SCENARIO_CONTEXT: ScenarioRegistries = { ...SCENARIO_CONTEXT, allowUnknownNames: true };

/** For a scenario that this command has just written. */
export const OWN_SCENARIO_CONTEXT: ScenarioRegistries = { ...SCENARIO_CONTEXT, isOwnText: true };

/**
 * Reads a scenario file, and the system file that it names unless `system` replaces it. Returns a scenario for each combination of
 * its matrix. The keys of `config` replace the file's. Throws ScenarioError.
 */
export function openCombinations(
  path: string,
  system?: System,
  config?: Scenario['config'],
  registries = SCENARIO_CONTEXT,
): Scenario[] {
  const source = system ?? ((name: string) => openNamedSystem(fileOfScenarioPath(path), name));
  return loadScenarios(path, registries, source, config).map((loaded) => {
    const scenario = listPlannedRows(loaded, SECTIONS).reduce(
      (one, { fromFile }) => fromFile?.(one, dirname(path)) ?? one,
      loaded,
    );
    if (system?.file === undefined) return scenario;
    // The history records the source, and a replay must not take the system that was replaced.
    return { ...scenario, source: { ...(scenario.source as object), system: systemReference(system) } };
  });
}

/** Like `openCombinations`, for a caller that takes only one. */
export function openScenario(...args: Parameters<typeof openCombinations>): Scenario {
  return requireOneScenario(openCombinations(...args));
}

function openNamedSystem(scenarioFile: string, name: string): System {
  const file = resolve(dirname(scenarioFile), name);
  if (existsSync(file)) return openSystemFile(file);
  const message = `cannot be read: there is no such file. Correct "system" in ${scenarioFile}, which is relative to that file, or pass --system`;
  throw new ScenarioError([{ file, line: 0, column: 0, message }]);
}

/**
 * Parses the scenario that is embedded in a history. A system file that it names is never loaded, so the caller must
 * pass that system. Throws ScenarioError if this version does not accept the scenario.
 */
export function parseRecordedScenario(history: Pick<History, 'header'>, file: string, system?: System): Scenario {
  const scenario = parseScenario(
    stringifyExactJson(toStoredScenario(history.header)),
    `the scenario in ${file}`,
    RECORDED_SCENARIO_CONTEXT,
    system,
  );
  let recorded: Scenario = { ...scenario, isRecorded: true };
  for (const section of listPlannedRows(scenario, SECTIONS))
    if (section.fromHistory)
      recorded = withPlan(recorded, section, section.fromHistory(planOf(scenario, section), history.header));
  return recorded;
}
