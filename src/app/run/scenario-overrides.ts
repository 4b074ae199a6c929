import { withClientCommand, withNodeCommand, withSeed, withSimulator } from '../../engine/scenario/overrides.js';
import type { Scenario } from '../../engine/scenario/scenario.js';
import { traitsOf } from '../../history/traits.js';
import type { OptionsAffecting } from '../options/option-table.js';
import type { ParsedOptions } from '../options/run-request.js';
import { splitCommand } from '../split-command.js';
import { UsageError } from '../usage-error.js';

/** The options that change a scenario. */
export type RunOverrides = Pick<ParsedOptions, 'seed' | OptionsAffecting<'programs'>>;

/** Returns a function that applies the overrides to a scenario. Throws UsageError at once if a command is malformed. */
export function createScenarioOverride(overrides: RunOverrides): (scenario: Scenario) => Scenario {
  const { seed, node, transport, simulator, mix, client } = overrides;
  ensureTransportHasNode(overrides);
  if (mix === true && node === undefined)
    throw new UsageError(
      (nameOf) => `${nameOf('--mix')} requires ${nameOf('--node')}, the command that starts your node.`,
    );
  const nodeCommand = node === undefined ? undefined : splitCommand(node);
  const clientCommand = client === undefined ? undefined : splitCommand(client, '--client');
  return (given) => {
    const scenario = simulator === undefined ? given : withSimulator(given, simulator);
    const seeded = seed === undefined ? scenario : withSeed(scenario, seed);
    const traits = traitsOf(scenario.definition.spec);
    if (mix === true && !traits.prescribesProtocol && scenario.nodes.slice(1).some(({ run }) => !('command' in run)))
      throw new UsageError(
        (nameOf) =>
          `${nameOf('--mix')} cannot be used here. ${scenario.system} does not specify the messages between nodes, so your node and the reference implementation would not understand each other.`,
      );
    if (clientCommand !== undefined && !traits.allowsClientPrograms)
      throw new UsageError(
        (nameOf) =>
          `${nameOf('--client')} cannot be used here. ${scenario.system} has only Maelstrom's built-in clients.`,
      );
    const ids = mix === true ? [scenario.nodes[0]!.id] : undefined;
    const withNodes = nodeCommand === undefined ? seeded : withNodeCommand(seeded, nodeCommand, ids, transport);
    return clientCommand === undefined ? withNodes : withClientCommand(withNodes, clientCommand);
  };
}

export function ensureTransportHasNode({ node, transport }: RunOverrides): void {
  if (transport !== undefined && node === undefined)
    throw new UsageError(
      (nameOf) => `${nameOf('--transport')} requires ${nameOf('--node')}, the command that starts your node.`,
    );
}
