import { violatedRules } from '../../../../checkers/verdict/expected-verdict.js';
import { SYSTEMS } from '../../../banks/registry.js';
import { FAULT_KINDS, findFaultKind, listGeneratedKinds } from '../../../history/fault-kinds.js';
import { openScenario } from '../../../run/open-scenario.js';
import { checkInSimulation } from '../../../run/simulate-in-memory.js';
import { conditionsOf, faultModelOf } from '../../../scenario/conditions.js';
import { measureProfile } from '../generate/pilot.js';
import { generateScenario } from '../generate/plans.js';
import { createPilotScenario } from '../generate/setups.js';
import { parseFaultChoice, refuseForeignKinds } from './fault-choice.js';

const system = SYSTEMS.bank!;
const setup = { nodes: 3 };
const profile = measureProfile(createPilotScenario(system, setup), { partition: false });

/** Returns the kinds of fault in the scenarios of some seeds, including those that a setting or an option causes. */
function generatedKinds(withFaults: string[], withoutFaults: string[]): Set<string> {
  const faults = parseFaultChoice({ withFaults, withoutFaults });
  const space = { pilot: createPilotScenario(system, setup, faults), setups: [setup], profile, faults };
  const kinds = new Set<string>();
  for (let seed = 1; seed <= 20; seed++) {
    const scenario = generateScenario(space, seed);
    const { loss, reordering, crashes } = conditionsOf(scenario);
    for (const { fault } of scenario.faults) kinds.add(fault);
    const stated = scenario.faults.map(({ fault }) => findFaultKind(fault)?.search?.tolerates);
    if (loss && !stated.includes('loss')) kinds.add('loss');
    if (reordering && !stated.includes('reordering')) kinds.add('reorder');
    if (crashes && faultModelOf(scenario).powerLoss !== false) kinds.add('power-loss');
    if (faults.partition === false) expect(scenario.name).not.toMatch(/partition|isolat/);
  }
  return kinds;
}

test.each(listGeneratedKinds('simulatedNodes'))('%s can be left out, or generated alone', (kind) => {
  expect(generatedKinds([], [kind])).not.toContain(kind);
  expect(generatedKinds([kind], ['all'])).toEqual(new Set([kind, ...(FAULT_KINDS[kind].search!.prerequisites ?? [])]));
});

test('the pilot finds an election without a partition', () => {
  expect(profile.failoverMessages).toContain('request_vote');
});

test.each([
  ['skwe', 'all', 'Did you mean skew?'],
  ['bit-flip', 'all', 'never generated'],
  ['loss,reordering', 'reorder', '--with-faults reorder contradicts --without-faults reorder.'],
  ['torn-write', 'powerLoss', 'torn-write needs power-loss'],
])('refuses to add %s and remove %s', (added, removed, message) => {
  expect(() => parseFaultChoice({ withFaults: [added], withoutFaults: [removed] })).toThrow(message);
});

test('refuses a kind that the host never generates', () => {
  expect(() => refuseForeignKinds({ 'reset-connections': true }, system, true)).toThrow(
    'only members have connections',
  );
});

test('a vote needs no sync without power loss', () => {
  const scenario = openScenario('scenarios/paxos-bank/mutant-vote-before-sync.yaml');
  expect(violatedRules(checkInSimulation({ ...scenario, tolerates: { powerLoss: false } }).checks)).toEqual([]);
});
