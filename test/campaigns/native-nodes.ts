import { planGeneratedSource } from '../../bench/generated-source.js';
import { type ScenarioSource, scenarioOfSeed } from '../../src/features/search/explore/scenario-source.js';
import { tallyRun } from '../../src/features/search/explore/tally.js';
import { searchPolicyOf } from '../../src/features/search/explore/try-seeds.js';
import { repeatRun } from '../../src/run/determinism.js';
import { checkInSimulation } from '../../src/run/simulate-in-memory.js';
import { NATIVE_COUNTERS } from '../support/native-counters.js';
import type { Campaign } from './campaign.js';
import { generatedCampaign, stdioNodeFlags } from './generated.js';

const REPEAT_INTERVAL = 4;
const sources = new Map<string, Promise<ScenarioSource>>();

export const nativeNodesCampaign: Campaign = {
  description: 'threaded nodes pass generated scenarios under the native link, and their runs repeat exactly',
  seeds: 200,
  shortCase: { name: 'Ruby', seeds: 1 },
  cases: () => Object.keys(NATIVE_COUNTERS),
  runSeed: (name) => async (seed) => {
    const { system, build } = NATIVE_COUNTERS[name];
    const source = await sources.getOrInsertComputed(name, () =>
      planGeneratedSource(system, { ...stdioNodeFlags(build()), simulator: 'native' }),
    );
    const scenario = scenarioOfSeed(source, seed);
    const result = checkInSimulation(scenario);
    const divergence = seed % REPEAT_INTERVAL === 1 && repeatRun(scenario, result.serialize());
    if (divergence) throw new Error(`${name} did not repeat its run: ${JSON.stringify(divergence)}`);
    return tallyRun(result, searchPolicyOf(source));
  },
  findProblems: generatedCampaign.findProblems,
};
