import { SYSTEMS } from '../../../banks/registry.js';
import { SCENARIO_CONTEXT } from '../../../run/open-scenario.js';
import { checkInSimulation } from '../../../run/simulate-in-memory.js';
import { conditionsOf } from '../../../scenario/conditions.js';
import { parseScenario } from '../../../scenario/parse.js';
import { formatScenarioYaml } from '../../../scenario/yaml/writer.js';
import type { System } from '../../../system/system.js';
import { tallyRun } from '../explore/tally.js';
import type { ScenarioSpace } from './generate.js';
import { drawRunBasis } from './generate.js';
import { measureProfile } from './pilot.js';
import { generateScenario } from './plans.js';
import { createPilotScenario, searchSetupsOf } from './setups.js';

function searchSpaceOf(system: System, mutant?: string): ScenarioSpace {
  const setups = searchSetupsOf(system);
  const pilot = createPilotScenario(system, setups[0]!);
  if (mutant !== undefined) pilot.nodes = pilot.nodes.map(({ id }) => ({ id, run: { mutant } }));
  return { pilot, setups, profile: measureProfile(pilot) };
}

const seedsUpTo = (count: number) => Array.from({ length: count }, (_, i) => i + 1);

// The pilot of paxos-bank is costly, and much like that of shard-bank. The campaign `generated` has both.
const GENERATED_SYSTEMS = Object.values(SYSTEMS).filter(({ name, program }) => program && name !== 'paxos-bank');

describe.each(GENERATED_SYSTEMS)('$name', (system) => {
  let space: ScenarioSpace;
  beforeAll(() => {
    space = searchSpaceOf(system);
  });

  test('a generated scenario is an ordinary file, with only the faults that the system tolerates', () => {
    for (const seed of seedsUpTo(15)) {
      const scenario = generateScenario(space, seed);
      const text = formatScenarioYaml(scenario.source as Record<string, unknown>, []);
      const { faults, workload } = parseScenario(text, 'saved.yaml', SCENARIO_CONTEXT);
      expect({ faults, workload }).toEqual({ faults: scenario.faults, workload: scenario.workload });
      const injected = Object.entries(conditionsOf(scenario)).filter(([, isInjected]) => isInjected);
      expect(system.spec.tolerates).toMatchObject(Object.fromEntries(injected));
    }
  });

  test('every tenth seed draws an edge case, and the reference passes each of them and a usual seed', () => {
    const edges = space.setups.filter(({ isEdge }) => isEdge);
    const drawn = seedsUpTo(300).map((seed) => drawRunBasis(space, seed));
    expect(drawn.filter(({ setup, seed }) => (setup.isEdge === true) !== (seed % 10 === 0))).toEqual([]);
    expect(checkInSimulation(generateScenario(space, 1)).verdict).toMatchObject({ verdict: 'pass' });
    for (const edge of edges) {
      const { seed } = drawn.find(({ setup }) => setup.isEdge && setup.nodes === edge.nodes)!;
      const { verdict } = checkInSimulation(generateScenario(space, seed));
      expect({ seed, verdict: verdict.verdict }).toEqual({ seed, verdict: 'pass' });
    }
  });
});

test("the pilot measures Raft's election timeout and finds the messages of an election", () => {
  const { scaleMs, messages, events } = searchSpaceOf(SYSTEMS.bank!).profile;
  expect(scaleMs).toBeGreaterThan(100);
  expect(scaleMs).toBeLessThan(600);
  expect(messages).toHaveProperty('request_vote');
  expect(events).toHaveProperty('lead');
});

test('generated scenarios find a bug that needs a fault', () => {
  const space = searchSpaceOf(SYSTEMS.bank!, 'ack-before-replication');
  const fails = (seed: number) => checkInSimulation(generateScenario(space, seed)).verdict.verdict === 'fail';
  expect(seedsUpTo(30).some(fails)).toBe(true);
});

test('the pilot finds no failover in nodes that wait for a lost peer', () => {
  expect(searchSpaceOf(SYSTEMS['mutex-ledger']!).profile.failoverMessages).toEqual([]);
});

test('a generated run whose operations time out is counted as starved, without a warning', () => {
  const text = `
scenario: impatient clients
system: mutex-ledger
workload: {clients: 1, operations: 12, mix: {transfer: 1}}
faults: [{at: 15ms, pause: n2}]
limits: {timeout: 100ms}`;
  const run = checkInSimulation(parseScenario(text, 'x.yaml', SCENARIO_CONTEXT));
  const warning = 'fewer than half of the operations succeeded';
  expect(tallyRun(run).warnings).toHaveProperty([warning]);
  const { starvedRuns, warnings } = tallyRun(run, { isGenerated: true });
  expect(starvedRuns).toBe(1);
  expect(warnings).not.toHaveProperty([warning]);
});

test('some runs isolate a node under load, and no later fault can repair the damage', () => {
  const space = searchSpaceOf(SYSTEMS['branch-bank']!);
  const runs = seedsUpTo(100)
    .map((seed) => generateScenario(space, seed))
    .filter(({ name }) => name.endsWith('an outage under load'));
  expect(runs.length).toBeGreaterThan(2);
  for (const { faults } of runs) expect(faults.map(({ fault }) => fault)).toEqual(['partition']);
});

test('the generated network does not use up a patience that the system states', () => {
  const usual = searchSpaceOf(SYSTEMS['mutex-ledger']!);
  const definition = { ...usual.pilot.definition, limits: { patience: '180s' } };
  const profile = { ...usual.profile, maxDelayMs: 60_000 };
  const findLongestDelay = (space: ScenarioSpace) =>
    Math.max(...seedsUpTo(20).map((seed) => drawRunBasis(space, seed).meanDelay));
  expect(findLongestDelay({ ...usual, profile })).toBeGreaterThan(10_000);
  expect(findLongestDelay({ ...usual, profile, pilot: { ...usual.pilot, definition } })).toBe(360);
});
