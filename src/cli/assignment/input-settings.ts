import { applyClusterFlags, flagProblemError } from '../../app/options/cluster-settings.js';
import type { RunRequest } from '../../app/options/run-request.js';
import { UsageError } from '../../app/usage-error.js';
import { parseLiveScenario } from '../../run/live/live-scenario.js';
import { ScenarioError } from '../../scenario/scenario-error.js';
import type { InputSettings } from '../../system-api/assignment.js';
import type { System } from '../../system-api/system.js';

export const INPUT_CONFIG_HELP =
  'describe the bank that --input is for: clusters, clusterSize, items or initialBalance, as in clusters=5 (repeatable)';

/** Parses and validates the `--config` flags that accompany an assignment input. Throws UsageError. */
export function parseInputSettings(system: System, flags: Pick<RunRequest, 'config'>): InputSettings {
  if (flags.config === undefined) return {};
  if (system.prompt?.countNodes === undefined)
    throw new UsageError(`--config cannot be used with inputs of ${system.name}, because they describe their cluster.`);
  const { config } = applyClusterFlags(1, {}, { config: flags.config });
  const nodes = { count: system.prompt.countNodes(config) };
  try {
    parseLiveScenario({ scenario: '--config', system: system.name, nodes, config }, '--config');
  } catch (error) {
    throw error instanceof ScenarioError ? flagProblemError('--config', error.problems[0]!) : error;
  }
  return config;
}
