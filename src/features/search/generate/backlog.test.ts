import { join } from 'node:path';
import { openSystemFile } from '../../../run/open-system.js';
import { PACKAGE_ROOT } from '../../../support/package-root.js';
import type { FaultChoice } from './fault-model.js';
import { generateScenario } from './plans.js';
import { assumeMemberProfile, type SystemProfile } from './profile.js';
import { createPilotScenario, searchSetupsOf } from './setups.js';

const system = openSystemFile(join(PACKAGE_ROOT, 'bench/easy-bugs/set.yaml'));
const setups = searchSetupsOf(system);
const pilot = createPilotScenario(system, setups[0]!, {}, true);
const PROFILE = { ...assumeMemberProfile(false, ['partition', 'pause'], true), operationCost: { steps: 16, ms: 4 } };

function listBacklogs(changes: Partial<SystemProfile> = {}, faults: FaultChoice = {}) {
  const space = { pilot, setups, profile: { ...PROFILE, ...changes }, faults };
  const scenarios = Array.from({ length: 17 }, (_, i) => generateScenario(space, i + 1));
  return scenarios.filter(({ name }) => name.endsWith('the most updates during an outage'));
}

test('one node gets 1,500 operations while another is cut off, and a later seed spreads them', () => {
  const [focused, spread] = listBacklogs();
  expect(focused!.source).toMatchObject({
    seed: 5,
    workload: { periods: [{ senders: 1, for: '12000ms', think: { uniform: ['0ms', '8ms'] } }] },
    faults: [{ for: '12000ms', partition: { isolate: 'n2' } }],
    limits: { patience: '429s' },
  });
  expect(spread!.source).toMatchObject({ seed: 17, workload: { clients: 24 } });
});

test('there is no backlog if it costs too much, or if partitions are off', () => {
  expect(listBacklogs({ idleStepsPerSecond: 4096 })).toEqual([]);
  expect(listBacklogs({ operationCost: { steps: 1024, ms: 4 } })).toEqual([]);
  expect(listBacklogs({}, { partition: false })).toEqual([]);
});
