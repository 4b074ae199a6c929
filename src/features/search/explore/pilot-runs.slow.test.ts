import { mutexLedger } from '../../../banks/mutex-ledger/system.js';
import type { NodeProgram } from '../../../hosts/node-api/program.js';
import { checkInSimulation } from '../../../run/simulate-in-memory.js';
import { observeActivities } from '../../../support/activity.js';
import type { System } from '../../../system/system.js';
import { createStepScenario, measureProfile } from '../generate/pilot.js';
import { createPilotScenario } from '../generate/setups.js';
import { createPilotRuns, type PilotRuns } from './pilot-runs.js';
import { runFirstSeed } from './try-seeds.js';

const reference = mutexLedger.program as NodeProgram<never>;
const pilotOf = (program: unknown) =>
  createPilotScenario({ ...mutexLedger, program } as unknown as System, { nodes: 3 });

afterEach(() => observeActivities(undefined));

test('simulates a run only once', () => {
  let simulations = 0;
  observeActivities(() => () => simulations++);
  const runs = createPilotRuns();
  const pilot = pilotOf(reference);
  expect(runs.observe({ ...pilot })).toBe(runs.observe(pilot));
  expect(simulations).toBe(1);
});

test('cuts the runs of nodes with a busy loop, and still measures that loop', () => {
  const polling: NodeProgram<never> = (node, config) => {
    const poll = () => node.after(0.25, poll);
    poll();
    return reference(node, config);
  };
  const all = createPilotRuns();
  const timerCounts: number[] = [];
  const runs: PilotRuns = {
    ...all,
    observe(scenario, maxSteps) {
      const observation = all.observe(scenario, maxSteps && maxSteps / 10);
      if (maxSteps !== undefined) timerCounts.push(observation.timers.length);
      return observation;
    },
  };
  const { idleStepsPerSecond } = measureProfile(pilotOf(polling), {}, runs);
  // Each of three nodes sets 4,000 timers a second, and each timer is also an event.
  expect(Math.round(idleStepsPerSecond / 1000)).toBe(24);
  expect(Math.max(...timerCounts)).toBeLessThan(7000);
});

test('finds a violation in a run that only measured, as a scenario that shows it too', () => {
  const pilot = pilotOf(mutexLedger.mutants['release-before-block']!.program);
  const runs = createPilotRuns();
  measureProfile(pilot, {}, runs);
  const [{ scenario, rules }] = runs.listViolations(pilot);
  expect(Object.keys(runFirstSeed(scenario, scenario.seed).batch.tally.rules)).toEqual(expect.arrayContaining(rules));
});

test('does not hold the short timeouts of a measuring run against slow nodes', () => {
  const pilot = pilotOf(reference);
  const steps = [{ client: 'c1', at: 'n1', do: { transfer: { to: 'n2', amount: 1 } } }];
  const slow = createStepScenario(pilot, steps, { network: { delay: '2s' } });
  expect(checkInSimulation(slow).verdict.verdict).toBe('fail');
  const runs = createPilotRuns();
  runs.observe(slow, 10_000);
  expect(runs.listViolations(pilot)).toEqual([]);
});
