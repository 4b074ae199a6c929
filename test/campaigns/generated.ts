import { basename } from 'node:path';
import { PROTOCOLS, protocolCommand } from '../../bench/finding/protocols.js';
import { planGeneratedSource } from '../../bench/generated-source.js';
import { formatCommandLine } from '../../src/app/options/command-line.js';
import type { OptionFlags } from '../../src/app/options/run-request.js';
import { SYSTEMS } from '../../src/banks/registry.js';
import { type ScenarioSource, scenarioOfSeed } from '../../src/features/search/explore/scenario-source.js';
import { evaluateExploration } from '../../src/features/search/explore/search-obligations.js';
import { searchPolicyOf, trySeeds } from '../../src/features/search/explore/try-seeds.js';
import { tallyOfBatch } from './batch-tally.js';
import type { Campaign } from './campaign.js';

const INDEPENDENT_NODES = new Map([
  ['independent Raft node', { system: 'bank', command: protocolCommand('raft-bank', '--facts') }],
  ...PROTOCOLS.map(
    ({ name, system }) => [`${name} on ${basename(system)}`, { system, command: protocolCommand(name) }] as const,
  ),
]);
const sources = new Map<string, Promise<ScenarioSource>>();

export const generatedCampaign: Campaign = {
  description: 'every reference implementation, and each correct node in bench/finding, passes generated scenarios',
  seeds: 2000,
  shortCase: { name: 'snapshot-bank', seeds: 1 },
  cases: () => [
    ...Object.keys(SYSTEMS).filter((name) => SYSTEMS[name]!.program !== undefined),
    ...INDEPENDENT_NODES.keys(),
  ],
  async runRange(name, first, count) {
    const source = await sources.getOrInsertComputed(name, () => {
      const own = INDEPENDENT_NODES.get(name);
      return own ? planGeneratedSource(own.system, stdioNodeFlags(own.command)) : planGeneratedSource(name);
    });
    const scenarioOf = (seed: number) => scenarioOfSeed(source, seed);
    return tallyOfBatch(trySeeds(scenarioOf, first, count, undefined, undefined, searchPolicyOf(source)));
  },
  findProblems(name, tally) {
    const { kind, because } = evaluateExploration({ verdict: 'pass' }, tally, { isGenerated: true });
    return kind === 'as expected' ? [] : [`${name}: ${because}`];
  },
};

export function stdioNodeFlags(command: readonly string[]): OptionFlags {
  return { node: formatCommandLine(command, []), transport: 'stdio' };
}
