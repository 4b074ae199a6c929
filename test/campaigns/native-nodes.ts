import { planGeneratedSource } from '../../bench/generated-source.js';
import { type ScenarioSource, scenarioOfSeed } from '../../src/features/search/explore/scenario-source.js';
import { tallyRun } from '../../src/features/search/explore/tally.js';
import { searchPolicyOf } from '../../src/features/search/explore/try-seeds.js';
import { repeatRun } from '../../src/run/determinism.js';
import { SCENARIO_CONTEXT } from '../../src/run/open-scenario.js';
import { checkInSimulation } from '../../src/run/simulate-in-memory.js';
import { parseScenario } from '../../src/scenario/parse.js';
import type { Scenario } from '../../src/scenario/scenario.js';
import { NATIVE_COUNTERS } from '../support/native-counters.js';
import type { Campaign } from './campaign.js';
import { generatedCampaign, stdioNodeFlags } from './generated.js';
import { requireAllPass } from './require-all-pass.js';

const REPEAT_INTERVAL = 4;
/** The other cases begin with a pilot run, which costs several times as much as a seed. */
const FIXED_CASE = 'Ruby in a fixed scenario';
const sources = new Map<string, Promise<ScenarioSource>>();

export const nativeNodesCampaign: Campaign = {
  description: 'threaded nodes pass generated scenarios under the native link, and their runs repeat exactly',
  seeds: 200,
  shortCase: { name: FIXED_CASE, seeds: 1 },
  cases: () => [...Object.keys(NATIVE_COUNTERS), FIXED_CASE],
  runSeed: (name) => async (seed) => {
    if (name === FIXED_CASE) return tallyRun(simulateAndRepeat(name, createFixedScenario(seed)));
    const { system, build } = NATIVE_COUNTERS[name];
    const source = await sources.getOrInsertComputed(name, () =>
      planGeneratedSource(system, { ...stdioNodeFlags(build()), simulator: 'native' }),
    );
    return tallyRun(simulateAndRepeat(name, scenarioOfSeed(source, seed)), searchPolicyOf(source));
  },
  findProblems: (name, tally) => (name === FIXED_CASE ? requireAllPass : generatedCampaign.findProblems)(name, tally),
};

function simulateAndRepeat(name: string, scenario: Scenario) {
  const result = checkInSimulation(scenario);
  const divergence = scenario.seed % REPEAT_INTERVAL === 1 && repeatRun(scenario, result.serialize());
  if (divergence) throw new Error(`${name} did not repeat its run: ${JSON.stringify(divergence)}`);
  return result;
}

function createFixedScenario(seed: number): Scenario {
  const { system, build } = NATIVE_COUNTERS.Ruby;
  const scenario = {
    scenario: 'a counter converges after a pause and late messages',
    system,
    seed,
    host: 'sim',
    simulator: 'native',
    nodes: { count: 2, run: { command: build(), transport: 'stdio' } },
    workload: { clients: 4, think: { uniform: ['0ms', '300ms'] }, duration: '3s', calm: 'all' },
    faults: [
      { at: '0ms', for: '2s', reorder: 0.5, by: { uniform: ['0ms', '1s'] } },
      { at: '1s', for: '700ms', pause: 'n1' },
    ],
  };
  return parseScenario(JSON.stringify(scenario), FIXED_CASE, SCENARIO_CONTEXT);
}
