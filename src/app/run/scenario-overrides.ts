import { traitsOf } from '../../history/traits.js';
import { TRANSPORTS, type Transport } from '../../node-api/transport.js';
import { withClientCommand, withNodeCommand, withSeed } from '../../scenario/overrides.js';
import type { Scenario } from '../../scenario/scenario.js';
import { splitCommand } from '../split-command.js';
import { UsageError } from '../usage-error.js';

/** The settings that a user can override when running a scenario, from the CLI or the API. */
export interface RunOverrides {
  seed?: number | undefined;
  /** The command line that starts every node. */
  node?: string | undefined;
  /** The transport of `node`. The default is that of the programs that it replaces. */
  transport?: string | undefined;
  /** Uses `node` for the first node only. The others keep the scenario's programs. */
  mix?: boolean | undefined;
  /** The command line that starts every client. */
  client?: string | undefined;
}

/** Returns a function that applies the overrides to a scenario. Throws UsageError at once if a command is malformed. */
export function createScenarioOverride(overrides: RunOverrides): (scenario: Scenario) => Scenario {
  const { seed, node, mix, client } = overrides;
  const transport = parseTransport(overrides);
  if (mix === true && node === undefined)
    throw new UsageError('--mix requires --node, the command that starts your node.');
  const nodeCommand = node === undefined ? undefined : splitCommand(node);
  const clientCommand = client === undefined ? undefined : splitCommand(client, '--client');
  return (scenario) => {
    const seeded = seed === undefined ? scenario : withSeed(scenario, seed);
    const traits = traitsOf(scenario.definition.spec);
    if (mix === true && !traits.prescribesProtocol && scenario.nodes.slice(1).some(({ run }) => !('command' in run)))
      throw new UsageError(
        `--mix cannot be used here. ${scenario.system} does not specify the messages between nodes, so your node and the reference implementation would not understand each other.`,
      );
    if (clientCommand !== undefined && !traits.allowsClientPrograms)
      throw new UsageError(`--client cannot be used here. ${scenario.system} has only Maelstrom's built-in clients.`);
    const ids = mix === true ? [scenario.nodes[0]!.id] : undefined;
    const withNodes = nodeCommand === undefined ? seeded : withNodeCommand(seeded, nodeCommand, ids, transport);
    return clientCommand === undefined ? withNodes : withClientCommand(withNodes, clientCommand);
  };
}

/** Validates `--transport`. Throws UsageError. */
export function parseTransport({ node, transport }: Pick<RunOverrides, 'node' | 'transport'>): Transport | undefined {
  if (transport === undefined) return undefined;
  const known = TRANSPORTS.find((name) => name === transport);
  if (known === undefined)
    throw new UsageError(`unknown transport "${transport}" in --transport. Expected ${TRANSPORTS.join(' or ')}.`);
  if (node === undefined) throw new UsageError('--transport requires --node, the command that starts your node.');
  return known;
}
