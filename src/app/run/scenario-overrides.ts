import { traitsOf } from '../../history/traits.js';
import { withClientCommand, withMutant, withNodeCommand, withSeed, withSimulator } from '../../scenario/overrides.js';
import type { Scenario } from '../../scenario/scenario.js';
import { ensureMutantHasNodes } from '../options/deployment-settings.js';
import type { OptionsAffecting } from '../options/option-table.js';
import type { ParsedOptions } from '../options/run-request.js';
import { splitCommand } from '../split-command.js';
import { UsageError, unknownValueError } from '../usage-error.js';

/** The options that change a scenario. */
export type RunOverrides = Pick<ParsedOptions, 'seed' | 'mutant' | OptionsAffecting<'programs'>>;

/** Returns a function that applies the overrides to a scenario. Throws UsageError at once if a command is malformed. */
export function createScenarioOverride(overrides: RunOverrides): (scenario: Scenario) => Scenario {
  const { seed, mutant, node, transport, simulator, mix, client } = overrides;
  ensureTransportHasNode(overrides);
  ensureMutantHasNodes(overrides);
  if (mix === true && node === undefined)
    throw new UsageError(
      (nameOf) => `${nameOf('--mix')} requires ${nameOf('--node')}, the command that starts your node.`,
    );
  const nodeCommand = node === undefined ? undefined : splitCommand(node);
  const clientCommand = client === undefined ? undefined : splitCommand(client, '--client');
  return (given) => {
    const mutated = applyMutantOption(given, mutant);
    const scenario = simulator === undefined ? mutated : withSimulator(mutated, simulator);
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

/** Makes every node run the mutant, if one is given. Throws UsageError if the system has none of that name. */
export function applyMutantOption(scenario: Scenario, mutant: string | undefined): Scenario {
  if (mutant === undefined) return scenario;
  const { name, mutants } = scenario.definition;
  const known = Object.keys(mutants);
  if (known.length === 0) throw new UsageError((nameOf) => `${name} has no mutants. Remove ${nameOf('--mutant')}.`);
  if (!known.includes(mutant)) throw unknownValueError('mutant', mutant, known);
  return withMutant(scenario, mutant);
}

export function ensureTransportHasNode({ node, transport }: RunOverrides): void {
  if (transport !== undefined && node === undefined)
    throw new UsageError(
      (nameOf) => `${nameOf('--transport')} requires ${nameOf('--node')}, the command that starts your node.`,
    );
}
