import { parseScenario, type SystemSource } from './parse.js';
import type { ScenarioRegistries } from './registries.js';
import type { Scenario } from './scenario.js';
import { readSourceFile } from './source-file.js';

/** Reads a scenario file of at most 1 MiB. Throws a ScenarioError that lists every error in it. */
export function loadScenario(
  path: string,
  registries: ScenarioRegistries,
  system?: SystemSource,
  config?: Scenario['config'],
): Scenario {
  return parseScenario(readSourceFile(path, 'scenario'), path, registries, system, { isFile: true, config });
}
