import { SYSTEMS } from '../../../banks/registry.js';
import type { FaultChoice } from './fault-model.js';
import { measureProfile } from './pilot.js';
import { generateScenario } from './plans.js';
import { createPilotScenario, searchSetupsOf } from './setups.js';

const system = SYSTEMS['branch-bank'];
const setups = searchSetupsOf(system);
const pilot = createPilotScenario(system, setups[0], {}, true);
const profile = measureProfile(pilot);
const types = Object.keys(profile.routineMessages);

function listOutages(firstSeed: number, faults: FaultChoice = {}): string[] {
  const scenarios = Array.from({ length: 60 }, (_, i) =>
    generateScenario({ pilot, setups, profile, faults }, firstSeed + i),
  );
  return scenarios.flatMap(({ name }) => / with (\S+ (lost|held)) for /.exec(name)?.[1] ?? []);
}

test('the first seeds lose each type of message, and then hold each', () => {
  const outages = listOutages(1).slice(0, 2 * types.length);
  expect(types.length).toBeGreaterThan(1);
  expect(outages.slice(0, types.length).sort()).toEqual(types.map((type) => `${type} lost`).sort());
  expect(outages.slice(types.length).sort()).toEqual(types.map((type) => `${type} held`).sort());
});

test('later seeds rarely do', () => {
  expect(listOutages(1000)).toHaveLength(2);
});

test('without loss, messages are only held', () => {
  expect(new Set(listOutages(1, { loss: false }))).toEqual(new Set(types.map((type) => `${type} held`)));
});
