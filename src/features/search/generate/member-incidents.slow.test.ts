import { join } from 'node:path';
import { listGeneratedKinds } from '../../../history/fault-kinds.js';
import { parseDuration } from '../../../hosts/node-api/duration.js';
import { openSystemFile } from '../../../run/open-system.js';
import { PACKAGE_ROOT } from '../../../support/package-root.js';
import type { FaultChoice } from './fault-model.js';
import type { FaultContext, FaultEntry } from './ingredient.js';
import { favoursIncidents } from './member-incidents.js';
import { generateWithIngredients } from './plans.js';
import { assumeMemberProfile, type SystemProfile } from './profile.js';
import { listRequestKinds } from './request-faults.js';
import { createPilotScenario, searchSetupsOf } from './setups.js';

const system = openSystemFile(join(PACKAGE_ROOT, 'test/features/clusters/simulated/testdata/job-queue/system.yaml'));
const setups = searchSetupsOf(system);
const pilot = createPilotScenario(system, setups[0]!, {}, true);
const PROFILE: SystemProfile = {
  ...assumeMemberProfile(false, [...listGeneratedKinds('simulatedNodes'), 'restart', 'drop-connections'], true),
  connections: [['worker1', 'n1']],
  operator: {
    actions: [],
    confirmsRecovery: false,
    wipesAmidFaults: false,
    restartable: ['worker1'],
    failoverGroups: [],
  },
};

function generate(first: number, changes: Partial<SystemProfile> = {}, faults: FaultChoice = {}) {
  const space = { pilot, setups, profile: { ...PROFILE, ...changes }, faults };
  return Array.from({ length: 30 }, (_, i) => {
    const { scenario, ingredients } = generateWithIngredients(space, first + i);
    return { scenario, name: ingredients.join(), faults: (Object(scenario.source).faults ?? []) as FaultEntry[] };
  });
}

test('the patience outlasts a lease if a worker waits for jobs in Redis', () => {
  const findLeastPatience = (message: string) => {
    const sent = { protocol: 'redis', connection: 1, from: 'worker1', to: 'n1', start: 0, outcome: 'ok' } as const;
    const runs = generate(1, { requests: listRequestKinds([{ ...sent, request: message, message }]) });
    return Math.min(...runs.map(({ scenario }) => scenario.limits.patience!));
  };
  expect(['BZPOPMIN jobs', 'SET jobs'].map(findLeastPatience)).toEqual([120e9, 40e9]);
});

const isLong = ({ name }: { name: string }) => name.startsWith('a long');

test.each([2, 1001])('30 seeds from %d have every incident, and restart only a member with a stop signal', (first) => {
  const runs = generate(first);
  expect(runs.map(({ name }) => name)).toEqual(
    expect.arrayContaining([
      'a long outage of a server',
      'a long silence of a server',
      'a long outage of a caller',
      'short outages of one group',
      'graceful restarts',
      'rolling restarts',
      'dropped connections',
    ]),
  );
  expect(new Set(runs.flatMap(({ faults }) => faults.flatMap(({ restart = [] }) => restart)))).toEqual(
    new Set(['worker1']),
  );
});

test('a long outage is the only fault of its run, and adds to the patience that the system states', () => {
  const runs = generate(1).filter(isLong);
  expect(runs).toHaveLength(4);
  for (const { scenario, faults } of runs) {
    expect(faults).toHaveLength(1);
    expect(scenario.limits.patience).toBeGreaterThanOrEqual(40e9 + 2 * parseDuration(faults[0]!.for)!);
  }
});

test('the first incident is the longest outage', () => {
  expect(generate(4)[0]!.faults).toMatchObject([{ for: '300000ms' }]);
});

test('busy members get the shortest of the long outages', () => {
  const runs = generate(1, { idleStepsPerSecond: 4096 }).filter(isLong);
  expect(new Set(runs.map(({ faults }) => faults[0]!.for))).toEqual(new Set(['20000ms']));
});

test('a program that tolerates neither crashes nor loss gets no incident', () => {
  const listIncidents = (faults: FaultChoice) =>
    generate(1, {}, faults).filter(({ name }) => /a long|short outages|restarts|dropped connections/.test(name));
  expect(listIncidents({})).not.toEqual([]);
  expect(listIncidents({ crash: false, loss: false, restart: false })).toEqual([]);
});

test.each<[boolean, string, Partial<FaultContext>]>([
  [false, 'peers that elect a leader', { profile: { ...PROFILE, connections: [['n1', 'n2']] } }],
  [true, 'members that elect one through a backend', {}],
  [true, 'peers whose user asks for restarts', { backends: [], isRequested: (kind) => kind === 'restart' }],
])('favoursIncidents is %s for %s', (expected, _, changes) => {
  const profile = { ...PROFILE, connections: [['n1', 'db1']] };
  const context = { nodes: ['n1', 'n2', 'n3', 'db1'], backends: ['db1'], profile, isRequested: () => false };
  expect(favoursIncidents({ ...context, ...changes } as FaultContext, true)).toBe(expected);
});

test('a group with a replica fails over once when idle, and once under load', () => {
  const definition = openSystemFile(
    join(PACKAGE_ROOT, 'test/features/clusters/simulated/testdata/groups/failover.yaml'),
  );
  const setups = searchSetupsOf(definition);
  const operator = { ...PROFILE.operator!, failoverGroups: ['store'] };
  const profile: SystemProfile = { ...PROFILE, faultKinds: ['failover'], connections: [['n0', 'store1']], operator };
  const space = { pilot: createPilotScenario(definition, setups[0]!, {}, true), setups, profile };
  expect([4, 7].flatMap((seed) => generateWithIngredients(space, seed).ingredients)).toEqual([
    'a planned failover while idle',
    'a planned failover',
  ]);
});

test('updates must work again after an incident', () => {
  const runs = [1, 31, 61].flatMap((first) => generate(first)).filter(isLong);
  expect(new Set(runs.map(({ scenario }) => scenario.workload!.calm))).toEqual(new Set(['all']));
});
