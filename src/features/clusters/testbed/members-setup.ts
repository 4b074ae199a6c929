import { UsageError } from '../../../app/usage-error.js';
import { isSystemCommand } from '../../../run/open-system.js';
import type { HostTraits, PlannedCommand, ProgramEnvironment, TestbedSetup } from '../../../run/testbed-setup.js';
import type { Scenario } from '../../../scenario/scenario.js';
import { hasPinnedSchedule } from '../../../scenario/section.js';
import { addIfAbsent } from '../../../support/collections.js';
import { inheritForMember } from '../../../support/processes/inherited-variables.js';
import { listProgramSources } from '../../../support/user-code/program-sources.js';
import { whyNoSimulator } from '../../simulators/native/availability.js';
import { findNativeLink } from '../../simulators/native/build.js';
import { listMemberGroups, type MembersPlan } from '../adapter/api/members.js';
import { membersOf } from '../members/section.js';
import { ensureMembersRunnable } from '../setup/member-setup.js';
import { ensureMembersSimulable } from '../setup/missing-simulator.js';
import { occupiesFixedPorts } from '../setup/proxy-use.js';
import { adviseJvmFlags } from '../simulated/jvm-advice.js';
import { findTemplateInputs } from '../simulated/member-inputs.js';
import { addOutsideEnvironment, outsideTestbed } from './outside-testbed.js';

const REAL_SERVERS: HostTraits = {
  repeatsRuns: false,
  showsMessages: false,
  hasCostlyRuns: true,
  faultHost: 'realMembers',
};

const SIMULATED_SERVERS: HostTraits = {
  repeatsRuns: true,
  showsMessages: false,
  hasCostlyRuns: true,
  faultHost: 'simulatedMembers',
};

export const membersSetup: TestbedSetup = {
  ...outsideTestbed.setup,
  // Members are simulated only on request.
  describeSearchHost: (wantsSimulation) => (wantsSimulation ? SIMULATED_SERVERS : REAL_SERVERS),
  ownLauncher: 'native',
  whyNotSimulable: whyNoSimulator,
  hasPackets: true,
  mayLeaveSimulator: true,
  whereInRealTime: 'on real servers',
  prepare(runs, { isRemote, onNotice }) {
    const simulated = runs.flatMap(({ scenario, isSimulated }) => (isSimulated ? [scenario] : []));
    if (!isRemote) {
      simulated.forEach(ensureMembersSimulable);
      // The scenarios of a suite share their system.
      const bySystem = new Map(runs.map((run) => [run.scenario.definition, run]));
      for (const { scenario, isSimulated } of bySystem.values()) ensureMembersRunnable(scenario, isSimulated);
    }
    prepareSimulatedMembers(simulated, onNotice);
  },
  hasFixedPorts: occupiesFixedPorts,
  describeEnvironment: (scenario) =>
    addOutsideEnvironment(describeMemberEnvironment(membersOf(scenario)!, scenario.config), scenario),
};

function describeMemberEnvironment(plan: MembersPlan, config: Scenario['config']): ProgramEnvironment {
  const groups = listMemberGroups(plan.members).map(({ group }) => group);
  return {
    given: [Object.assign(inheritForMember(plan.members.inheritEnv), ...groups.map(({ env }) => env))],
    commands: groups.map(({ command, install, migrate }) => [command, install, migrate]),
    listSources: () => listProgramSources(findTemplateInputs(plan, config).paths),
    adviseOn: (list) => `set a value for the test under members.env, or pass yours with "${list}" under "members"`,
  };
}

/** Builds the native link, and gives each piece of advice once. Throws UsageError or NotSimulableError. */
export function prepareSimulatedMembers(scenarios: readonly Scenario[], onNotice: PlannedCommand['onNotice']): void {
  const advised = new Set<string>();
  for (const scenario of scenarios) {
    ensureNativeChoice(scenario);
    findNativeLink();
    // Other flags would change the schedule of a recorded or kept run.
    if (scenario.isRecorded || hasPinnedSchedule(scenario)) continue;
    const plan = membersOf(scenario)!;
    const advice = adviseJvmFlags(plan, scenario.config, inheritForMember(plan.members.inheritEnv));
    if (advice !== undefined && addIfAbsent(advised, advice)) onNotice(advice);
  }
}

function ensureNativeChoice({ simulator, nodes, definition }: Scenario): void {
  if (simulator === 'portable')
    throw new UsageError(
      (nameOf) =>
        `only the native simulator can run members. Remove ${nameOf('--simulator')}, or "simulator" in the scenario.`,
    );
  if (!nodes.every(({ run }) => isSystemCommand(definition, run)))
    throw new UsageError(
      (nameOf) =>
        `simulated members are reached only through their adapter. Remove ${nameOf('--node')}, or "nodes.run" in the scenario.`,
    );
}
