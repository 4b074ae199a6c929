import { join } from 'node:path';
import { planGeneratedSource } from '../../bench/generated-source.js';
import type { OptionFlags } from '../../src/app/options/run-request.js';
import { type ScenarioSource, scenarioOfSeed } from '../../src/features/search/explore/scenario-source.js';
import { evaluateExploration } from '../../src/features/search/explore/search-obligations.js';
import { tallyRun } from '../../src/features/search/explore/tally.js';
import { repeatRun } from '../../src/run/determinism.js';
import { checkInSimulation } from '../../src/run/simulate-in-memory.js';
import { getOrCreate } from '../../src/support/collections.js';
import { PACKAGE_ROOT } from '../../src/support/package-root.js';
import type { Campaign } from './campaign.js';

/** The flags and operations with which each database promises what its workload checks. */
const CORRECT_USES: Record<string, { flags?: OptionFlags; mix?: Record<string, number> }> = {
  etcd: {},
  // A read may return a write that WAIT never confirms. The log is synced only once a second.
  redis: { flags: { config: ['wait=true'], withoutFaults: ['power-loss'] }, mix: { add: 1 } },
  // Version 2.9.10 accepts two updates of one revision. The log is synced only every two minutes.
  nats: { flags: { withoutFaults: ['power-loss'] }, mix: { read: 1, write: 1 } },
  postgresql: {},
};

const sources = new Map<string, Promise<ScenarioSource>>();

export const simulatedServersCampaign: Campaign = {
  description: 'simulated databases pass generated scenarios, and every run repeats exactly',
  seeds: 50,
  sampleSize: 1,
  cases: () => Object.keys(CORRECT_USES),
  runSeed: (name) => async (seed) => {
    const scenario = scenarioOfSeed(await getOrCreate(sources, name, () => planSource(name)), seed);
    const result = checkInSimulation(scenario);
    const divergence = repeatRun(scenario, result.serialize());
    const broken = divergence ? `the run did not repeat: ${JSON.stringify(divergence)}` : result.broken;
    // A tally keeps only the first few seeds, and a real server's failures must each be examined.
    console.error(`${name}, seed ${seed}: ${broken ?? `${result.verdict.verdict}: ${result.verdict.because}`}`);
    return tallyRun({ ...result, ...(broken && { broken }) }, { isGenerated: true });
  },
  // Redis is starved in most runs, because a write needs every replica.
  findProblems(name, tally) {
    const { kind, because } = evaluateExploration({ verdict: 'pass' }, tally, { isGenerated: true });
    return kind === 'not as expected' || kind === 'broken' ? [`${name}: ${because}`] : [];
  },
};

async function planSource(name: string): Promise<ScenarioSource> {
  const { flags, mix } = CORRECT_USES[name]!;
  const source = await planGeneratedSource(join(PACKAGE_ROOT, 'examples', 'databases', name, 'system.yaml'), flags);
  const setups = source.generator!.setups.map((setup) => ({ ...setup, ...(mix && { mix }) }));
  return { ...source, generator: { ...source.generator!, setups } };
}
