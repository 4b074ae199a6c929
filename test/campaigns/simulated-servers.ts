import { planGeneratedSource } from '../../bench/generated-source.js';
import type { OptionFlags } from '../../src/app/options/run-request.js';
import { type ScenarioSource, scenarioOfSeed } from '../../src/features/search/explore/scenario-source.js';
import { evaluateExploration } from '../../src/features/search/explore/search-obligations.js';
import { type SeedTally, tallyRun } from '../../src/features/search/explore/tally.js';
import { discardPooledProcesses } from '../../src/features/simulators/lockstep/pool.js';
import { repeatRun } from '../../src/run/determinism.js';
import { checkInSimulation } from '../../src/run/simulate-in-memory.js';
import { locateStarterSystem } from '../support/examples/database-starters.js';
import type { Campaign } from './campaign.js';
import { tallyProblems } from './require-all-pass.js';
import { SERVER_TRIALS } from './server-trials.js';
import { inTempDir } from './temp-dir.js';

/** The flags and operations with which each database promises what its workload checks. */
const CORRECT_USES: Record<string, { flags?: OptionFlags; mix?: Record<string, number> }> = {
  etcd: {},
  // A read may return a write that WAIT never confirms. The log is synced only once a second.
  redis: { flags: { config: ['wait=true'], withoutFaults: ['power-loss'] }, mix: { add: 1 } },
  // Version 2.9.10 accepts two updates of one revision. The log is synced only every two minutes.
  nats: { flags: { withoutFaults: ['power-loss'] }, mix: { read: 1, write: 1 } },
  postgresql: {},
};

const GENERATED = 'generated: ';
const sources = new Map<string, Promise<ScenarioSource>>();

/** The cases that begin with `generated: ` are searches. Each of the others is one fixed scenario, which ignores the seed. */
export const simulatedServersCampaign: Campaign = {
  description: 'real servers get their verdicts, and every simulated run repeats exactly',
  seeds: 50,
  seedsFor: (name, seeds) => (SERVER_TRIALS.has(name) ? 1 : seeds),
  shortCase: { name: 'simulated: postgresql correct', seeds: 1 },
  cases: () => [...Object.keys(CORRECT_USES).map((name) => GENERATED + name), ...SERVER_TRIALS.keys()],
  runSeed: (name) => (seed) =>
    SERVER_TRIALS.has(name) ? runTrial(name, seed) : runGenerated(name.slice(GENERATED.length), seed),
  // Redis is starved in most runs, because a write needs every replica.
  findProblems(name, tally) {
    if (SERVER_TRIALS.has(name)) return tally.firstNonPass ? [`${name}: ${tally.firstNonPass.because}`] : [];
    const { kind, because } = evaluateExploration({ verdict: 'pass' }, tally, { isGenerated: true });
    return kind === 'not as expected' || kind === 'broken' ? [`${name}: ${because}`] : [];
  },
};

async function runTrial(name: string, seed: number): Promise<SeedTally> {
  const because = await inTempDir(SERVER_TRIALS.get(name)!).finally(discardPooledProcesses);
  return tallyProblems(seed, 1, because === undefined ? [] : [because]);
}

async function runGenerated(name: string, seed: number): Promise<SeedTally> {
  const scenario = scenarioOfSeed(await sources.getOrInsertComputed(name, () => planSource(name)), seed);
  const result = checkInSimulation(scenario);
  const divergence = repeatRun(scenario, result.serialize());
  const broken = divergence ? `the run did not repeat: ${JSON.stringify(divergence)}` : result.broken;
  // A tally keeps only the first few seeds, and a real server's failures must each be examined.
  console.error(`${name}, seed ${seed}: ${broken ?? `${result.verdict.verdict}: ${result.verdict.because}`}`);
  return tallyRun({ ...result, ...(broken && { broken }) }, { isGenerated: true });
}

async function planSource(name: string): Promise<ScenarioSource> {
  const { flags, mix } = CORRECT_USES[name]!;
  const source = await planGeneratedSource(locateStarterSystem(name), flags);
  const setups = source.generator!.setups.map((setup) => ({ ...setup, ...(mix && { mix }) }));
  return { ...source, generator: { ...source.generator!, setups } };
}
