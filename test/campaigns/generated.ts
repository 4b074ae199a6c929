import { basename } from 'node:path';
import { PROTOCOLS, protocolCommand } from '../../bench/finding/protocols.js';
import { resolveSystemArgument } from '../../src/app/system-argument.js';
import { SYSTEMS } from '../../src/engine/catalog/registry.js';
import { measureProfile } from '../../src/engine/explore/generate/pilot.js';
import { createPilotScenario, searchSetupsOf } from '../../src/engine/explore/generate/setups.js';
import { evaluateExploration } from '../../src/engine/explore/outcome.js';
import { type ScenarioSource, scenarioOfSeed } from '../../src/engine/explore/scenario-source.js';
import { searchPolicyOf, trySeeds } from '../../src/engine/explore/try-seeds.js';
import { withNodeCommand } from '../../src/engine/scenario/overrides.js';
import { getOrCreate } from '../../src/support/collections.js';
import { tallyOfBatch } from './batch-tally.js';
import type { Campaign } from './campaign.js';

const INDEPENDENT_NODES = new Map([
  ['independent Raft node', { system: 'bank', command: protocolCommand('raft-bank', '--facts') }],
  ...PROTOCOLS.map(
    ({ name, system }) => [`${name} on ${basename(system)}`, { system, command: protocolCommand(name) }] as const,
  ),
]);
const sources = new Map<string, ScenarioSource>();

export const generatedCampaign: Campaign = {
  description: 'every reference implementation, and each correct node in bench/finding, passes generated scenarios',
  seeds: 2000,
  minSeeds: 10,
  cases: () => [
    ...Object.keys(SYSTEMS).filter((name) => SYSTEMS[name]!.program !== undefined),
    ...INDEPENDENT_NODES.keys(),
  ],
  async runRange(name, first, count) {
    const source = getOrCreate(sources, name, () =>
      createGeneratedSource(INDEPENDENT_NODES.get(name) ?? { system: name }),
    );
    const scenarioOf = (seed: number) => scenarioOfSeed(source, seed);
    return tallyOfBatch(trySeeds(scenarioOf, first, count, undefined, undefined, searchPolicyOf(source)));
  },
  findProblems(name, tally) {
    const { kind, because } = evaluateExploration({ verdict: 'pass' }, tally, { isGenerated: true });
    return kind === 'as expected' ? [] : [`${name}: ${because}`];
  },
};

/** Returns the generated scenarios of a system, for its own nodes or for a stdio node. */
export function createGeneratedSource(
  node: { system: string; command?: string[] },
  simulator?: 'native',
): ScenarioSource {
  const system = resolveSystemArgument(node.system);
  const setups = searchSetupsOf(system);
  const reference = { ...createPilotScenario(system, setups[0]!), ...(simulator && { simulator }) };
  const pilot = node.command ? withNodeCommand(reference, node.command, undefined, 'stdio') : reference;
  return { ...pilot, generator: { setups, profile: measureProfile(pilot) } };
}
