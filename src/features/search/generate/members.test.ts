import { join } from 'node:path';
import { openSystemFile } from '../../../run/open-system.js';
import { PACKAGE_ROOT } from '../../../support/package-root.js';
import { clusterOf } from '../../clusters/adapter/api/members.js';
import { generateScenario } from './plans.js';
import { assumeMemberProfile } from './profile.js';
import { createPilotScenario, searchSetupsOf } from './setups.js';

test.each([
  ['redis-cluster', ['crash', 'partition', 'pause', 'power-loss'], 'leader of g3'],
  ['etcd', ['crash', 'reset-connections'], 'leader'],
  ['redis', ['crash', 'pause'], 'sentinel2'],
  ['postgresql', ['pause'], 'n0'],
])('%s gets short scenarios with a calm phase, and exactly the faults %j', (name, kinds, target) => {
  const system = openSystemFile(join(PACKAGE_ROOT, 'examples', 'databases', name, 'system.yaml'));
  const setups = searchSetupsOf(system);
  const space = { pilot: createPilotScenario(system, setups[0]!), setups, profile: assumeMemberProfile(true, kinds) };
  const scenarios = Array.from({ length: 60 }, (_, seed) => generateScenario(space, seed));
  const faults = scenarios.flatMap((scenario) => scenario.faults);
  expect([...new Set(faults.map(({ fault }) => fault))].sort()).toEqual(kinds);
  expect(JSON.stringify(faults)).toContain(`"${target}"`);
  for (const { workload, host } of scenarios) {
    expect([host, workload!.calm]).toEqual(['any', expect.any(String)]);
    expect(workload!.duration ?? 0).toBeLessThan(20e9);
  }
});

test('a title names the number of members only if it is one of otherCounts', () => {
  const system = openSystemFile(join(PACKAGE_ROOT, 'examples/databases/etcd/system.yaml'));
  clusterOf(system)!.members.otherCounts = [5];
  const setups = [{ nodes: 3 }, { nodes: 5 }];
  const space = {
    pilot: createPilotScenario(system, setups[0]!),
    setups,
    profile: assumeMemberProfile(true, ['crash']),
  };
  const scenarios = Array.from({ length: 12 }, (_, seed) => generateScenario(space, seed));
  expect(new Set(scenarios.map(({ nodes, name }) => `${nodes.length}: ${name.split(' with ')[0]}`))).toEqual(
    new Set(['3: etcd', '5: etcd on 5 members (otherCounts)']),
  );
});
