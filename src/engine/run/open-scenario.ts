import { dirname, resolve } from 'node:path';
import type { History } from '../../history/history.js';
import { traitsOf } from '../../history/traits.js';
import type { System } from '../../systems/api/system.js';
import { loadScenario } from '../scenario/load.js';
import { parseScenario } from '../scenario/parse.js';
import type { ScenarioRegistries } from '../scenario/registries.js';
import type { Scenario } from '../scenario/scenario.js';
import { CHECKER_REGISTRY, openSystemFile, systemReference } from './open-system.js';

/** The checkers, options and rules that a scenario may refer to. */
export const SCENARIO_CONTEXT: ScenarioRegistries = { checkers: CHECKER_REGISTRY };

/** For scenarios from a history or an assignment input, whose operations may name unknown nodes and accounts. */
export const RECORDED_SCENARIO_CONTEXT: ScenarioRegistries = { ...SCENARIO_CONTEXT, allowUnknownNames: true };

/** Reads a scenario file, and the system file that it names unless `system` replaces it. Throws ScenarioError. */
export function openScenario(path: string, system?: System): Scenario {
  const scenario = loadScenario(
    path,
    SCENARIO_CONTEXT,
    system ?? ((file) => openSystemFile(resolve(dirname(path), file))),
  );
  if (system?.file === undefined) return scenario;
  // The history records the source, and a replay must not take the system that was replaced.
  return { ...scenario, source: { ...(scenario.source as object), system: systemReference(system) } };
}

/**
 * Parses the scenario that is embedded in a history. A system file that it names is never loaded, so the caller must
 * pass that system. Throws ScenarioError if this version does not accept the scenario.
 */
export function parseRecordedScenario(history: Pick<History, 'header'>, file: string, system?: System): Scenario {
  const scenario = parseScenario(
    JSON.stringify(history.header.scenario),
    `the scenario in ${file}`,
    RECORDED_SCENARIO_CONTEXT,
    system,
  );
  const { workloadRevision = 1 } = history.header;
  return {
    ...scenario,
    workloadRevision,
    ...(workloadRevision < 3 && { network: withLegacyOrder(scenario) }),
    ...(scenario.outside && { outside: { ...scenario.outside, isRecorded: true } }),
  };
}

/** Before revision 3, the default order of links did not depend on what the system tolerates. */
function withLegacyOrder({ network, definition, source }: Scenario): Scenario['network'] {
  const isDefault = (source as { network?: { order?: string } }).network?.order === undefined;
  const isReordered = isDefault && traitsOf(definition.spec).delaysReorder && !('constant' in network.delay);
  return isReordered ? { ...network, order: 'any' } : network;
}
