import { join } from 'node:path';
import { isOperatorKind, listGeneratedKinds } from '../../../history/fault-kinds.js';
import { parseDuration } from '../../../hosts/node-api/duration.js';
import { openSystemFile } from '../../../run/open-system.js';
import { PACKAGE_ROOT } from '../../../support/package-root.js';
import type { FaultChoice } from './fault-model.js';
import type { FaultEntry } from './ingredient.js';
import { generateScenario } from './plans.js';
import { assumeMemberProfile, type OperatorProfile } from './profile.js';
import { createPilotScenario, searchSetupsOf } from './setups.js';

const definition = openSystemFile(join(PACKAGE_ROOT, 'test/features/clusters/simulated/testdata/raft/system.yaml'));
const setups = searchSetupsOf(definition);
const pilot = createPilotScenario(definition, setups[0]!, {}, true);
const DECLARED = { actions: ['transfer'], confirmsRecovery: true, wipesAmidFaults: true };
const SHORTEST_EPISODE = 2e9;

function generate(operator: OperatorProfile | undefined, faults: FaultChoice = {}, seeds = 24): FaultEntry[][] {
  const assumed = assumeMemberProfile(true, listGeneratedKinds('simulatedMembers'), true);
  const space = { pilot, setups, profile: { ...assumed, ...(operator && { operator }) }, faults };
  return Array.from({ length: seeds }, (_, seed) => Object(generateScenario(space, seed).source).faults ?? []);
}

const listTargets = (faults: FaultEntry[], kind: string) => new Set(faults.flatMap((one) => one[kind] ?? []));

test('each kind is generated, and a run never empties more than one of three members unless they have recovered', () => {
  const runs = generate({ ...DECLARED, confirmsRecovery: false });
  expect(new Set(runs.flat().flatMap(Object.keys).filter(isOperatorKind)).size).toBe(4);
  for (const faults of runs) {
    const emptied = [...listTargets(faults, 'wipe'), ...listTargets(faults, 'replace')];
    expect(emptied.join()).toMatch(/^(n\d)?$/);
  }
});

test('with all four turned off, the scenarios are those of a system that declares none', () => {
  expect(generate(DECLARED, { action: false, replace: false, wipe: false, upgrade: false })).toEqual(
    generate(undefined),
  );
});

test.each([true, false])('if members are simulated (%s), their workload of lin-kv is adaptive', (isSimulated) => {
  const profile = assumeMemberProfile(true, listGeneratedKinds('simulatedMembers'), isSimulated);
  expect(generateScenario({ pilot, setups, profile }, 2).workload!.adaptive === true).toBe(isSimulated);
});

test('the operator leaves the faults of the first of several episodes alone', () => {
  const earlyFaultsOf = (operator: OperatorProfile | undefined) =>
    generate(operator, {}, 48)
      .filter((_, seed) => seed % 2 === 1)
      .map((faults) => faults.filter(({ at }) => parseDuration(at)! < SHORTEST_EPISODE));
  expect(earlyFaultsOf(DECLARED).flat().length).toBeGreaterThan(24);
  expect(earlyFaultsOf(DECLARED)).toEqual(earlyFaultsOf(undefined));
});

test('a wipe that must be alone overlaps no other fault', () => {
  const runs = generate({ ...DECLARED, wipesAmidFaults: false }, { replace: false });
  const wipes = runs.flatMap((faults) => faults.filter((one) => 'wipe' in one).map((wipe) => ({ wipe, faults })));
  expect(wipes.length).toBeGreaterThan(3);
  for (const { wipe, faults } of wipes) {
    const from = parseDuration(wipe.at)!;
    const length = parseDuration(wipe.for)!;
    const isInside = ({ at }: FaultEntry) => parseDuration(at)! >= from && parseDuration(at)! <= from + length;
    expect(faults.filter((one) => !('wipe' in one) && isInside(one))).toEqual([]);
  }
});

test('an action is retried on a member that is cut off, and outlasted by the partition', () => {
  const isAbandoned = (faults: FaultEntry[]) =>
    faults.some(({ at, partition, for: length }, i) => {
      const tries = faults.slice(i + 1, i + 3).filter(({ on }) => on && on === Object(partition).isolate);
      return tries.length === 2 && parseDuration(tries[1]!.at)! < parseDuration(at)! + parseDuration(length)!;
    });
  expect(generate(DECLARED, { replace: false, wipe: false, upgrade: false }).some(isAbandoned)).toBe(true);
});
