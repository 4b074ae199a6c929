import { violatedRules } from '../../../../checkers/verdict/expected-verdict.js';
import { discardPooledProcesses } from '../../../../src/features/simulators/lockstep/pool.js';
import { repeatThoroughly } from '../../../../src/run/determinism.js';
import { SCENARIO_CONTEXT } from '../../../../src/run/open-scenario.js';
import { openSystemFile } from '../../../../src/run/open-system.js';
import { checkInSimulation } from '../../../../src/run/simulate-in-memory.js';
import { parseScenario } from '../../../../src/scenario/parse.js';
import { probeProgram, testUnlessMissing } from '../../../support/external-programs.js';
import { NATIVE_COUNTERS } from '../../../support/native-counters.js';
import { probeNativeLink } from '../../../support/native-link.js';

const SEEDS = Array.from({ length: 60 }, (_, i) => i + 1);
const testIn = (language: string) =>
  testUnlessMissing(probeNativeLink(), probeProgram(language, '.', ...NATIVE_COUNTERS[language].probe));

function scenarioOf(language: string, fields: object, ...args: string[]) {
  const { system, build } = NATIVE_COUNTERS[language];
  const document = {
    scenario: language,
    system,
    seed: 1,
    simulator: 'native',
    nodes: { count: 1, run: { command: [...build(), ...args], transport: 'stdio' } },
    workload: { clients: 4, operations: 24 },
    ...fields,
  };
  return parseScenario(JSON.stringify(document), 'counter.yaml', SCENARIO_CONTEXT, openSystemFile);
}

function findFailure(language: string, fields: object, ...args: string[]) {
  const scenario = scenarioOf(language, fields, ...args);
  return SEEDS.map((seed) => ({ ...scenario, seed })).find((one) =>
    violatedRules(checkInSimulation(one).checks).includes('counter/final-value'),
  );
}

afterEach(discardPooledProcesses);

// The campaign `native-nodes` has the other languages.
for (const language of ['C++', 'Python with SQLite', 'Go with bbolt']) {
  testIn(language)(`${language} passes in the simulator, where its run repeats`, async () => {
    const scenario = scenarioOf(language, { limits: { quiet: '200ms' } });
    const simulated = checkInSimulation(scenario);
    expect(simulated.verdict.verdict).toBe('pass');
    expect(repeatThoroughly(scenario, simulated.serialize())).toBeUndefined();
  });
}

testIn('Python with SQLite')('SQLite loses commits in a crash only without its sync', async () => {
  const crash = {
    workload: { clients: 2, think: '20ms', duration: '1s' },
    faults: [{ at: '400ms', for: '50ms', crash: 'n0' }],
  };
  const failure = findFailure('Python with SQLite', crash, 'no-sync');
  expect(failure).toBeDefined();
  const fixed = scenarioOf('Python with SQLite', { ...crash, seed: failure!.seed });
  expect(checkInSimulation(fixed).verdict.verdict).toBe('pass');
});
