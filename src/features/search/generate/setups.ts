import { REVISION } from '../../../history/revision.js';
import { traitsOf } from '../../../history/traits.js';
import { searchHostOf } from '../../../run/host-traits.js';
import { SCENARIO_CONTEXT } from '../../../run/open-scenario.js';
import { systemLocator } from '../../../run/open-system.js';
import { parseScenario } from '../../../scenario/parse.js';
import type { Scenario } from '../../../scenario/scenario.js';
import type { SearchSetup, System } from '../../../system/system.js';
import { type FaultChoice, stateFaultChoice } from './fault-model.js';

type Fields = Readonly<Record<string, unknown>>;

/** Most bugs need only three nodes, and such runs are cheaper. Some need a minority of two. */
const DEFAULT_SETUPS: readonly SearchSetup[] = [{ nodes: 3, weight: 3 }, { nodes: 5 }];
const MOVING_SETUPS = DEFAULT_SETUPS.map((setup) => ({ ...setup, anyNode: true }));

/** Returns the cluster sizes and configurations from which a generated scenario draws one. The first is the pilot's. */
export function searchSetupsOf(system: System): readonly SearchSetup[] {
  return system.searchSetups ?? (system.movesClients ? MOVING_SETUPS : DEFAULT_SETUPS);
}

export const CHECKS_FOR_SILENT_FOLLOWERS = ['default', { progress: { everyNode: false } }];

/** Nothing is known about the nodes' timers yet, and their first election may take several timeouts. */
const PILOT_PATIENCE = '300s';

/** Returns a scenario without faults, which lasts long enough for the nodes to elect a leader and serve some operations. */
export function createPilotScenario(
  system: System,
  { nodes, config, mix }: SearchSetup,
  faults: FaultChoice = {},
  wantsSimulation = false,
): Scenario {
  const { toleratesErrors } = traitsOf(system.spec);
  const { patience = PILOT_PATIENCE } = system.limits ?? {};
  const document = {
    scenario: `generated scenarios for ${system.name}`,
    system: systemLocator(system),
    ...(searchHostOf(system, wantsSimulation).repeatsRuns && { host: 'sim' }),
    nodes: { count: nodes },
    ...(config && { config }),
    given: system.given,
    workload: {
      duration: '3s',
      clients: nodes,
      calm: 'all',
      think: { uniform: ['0ms', '400ms'] },
      ...(mix && { mix }),
    },
    network: { delay: '1ms' },
    ...stateFaultChoice(faults),
    ...(toleratesErrors && { checks: CHECKS_FOR_SILENT_FOLLOWERS }),
    limits: { patience, ...(!toleratesErrors && { timeout: patience }), ...system.limits },
  };
  return parseScenario(JSON.stringify(document), systemLocator(system), SCENARIO_CONTEXT, system);
}

/** Returns a scenario that has these fields, on `count` nodes that run the programs of the pilot. */
export function deriveScenario(pilot: Scenario, count: number, { scenario, seed, ...fields }: Fields): Scenario {
  const { system, nodes } = pilot.source as { system: string; nodes: Fields };
  const document = {
    scenario,
    system,
    seed,
    revision: REVISION,
    generated: true,
    ...(pilot.host === 'sim' && { host: 'sim' }),
    nodes: { ...nodes, count },
    simulator: pilot.simulator,
    tolerates: pilot.tolerates,
    given: pilot.definition.given,
    ...fields,
  };
  const parsed = parseScenario(JSON.stringify(document), pilot.file, SCENARIO_CONTEXT, pilot.definition);
  // The document has the commands only as they are recorded, without passwords.
  const runOf = (index: number) => (pilot.nodes[index] ?? pilot.nodes.at(-1)!).run;
  return {
    ...parsed,
    nodes: parsed.nodes.map(({ id }, index) => ({ id, run: runOf(index) })),
    ...(pilot.client && { client: pilot.client }),
  };
}
