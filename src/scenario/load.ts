import { splitScenarioPath } from '../support/scenario-path.js';
import { parseScenarios, requireOneScenario, type SystemSource } from './parse.js';
import type { ScenarioRegistries } from './registries.js';
import type { Scenario } from './scenario.js';
import { readSourceFile } from './source-file.js';

/** Reads a scenario file of at most 1 MiB, and returns each combination that `path` selects. Throws a ScenarioError that lists every error. */
export function loadScenarios(
  path: string,
  registries: ScenarioRegistries,
  system?: SystemSource,
  config?: Scenario['config'],
): Scenario[] {
  const { file, combination } = splitScenarioPath(path);
  const options = { isFile: true, config, combination };
  return parseScenarios(readSourceFile(file, 'scenario'), file, registries, system, options);
}

export function loadScenario(...args: Parameters<typeof loadScenarios>): Scenario {
  return requireOneScenario(loadScenarios(...args));
}
