import type { FaultHost } from '../history/fault-kind-row.js';
import type { Scenario } from '../scenario/scenario.js';
import { inheritForNode } from '../support/processes/inherited-variables.js';
import { findCommandInputs, listProgramSources } from '../support/user-code/program-sources.js';

/** What must be known about the programs of a testbed outside a run: to plan it, to launch them, and to explain why they did not start. */
export interface TestbedSetup {
  /** Set if the testbed starts the nodes of a simulation itself. It names the launcher that it needs, whatever the scenario chooses. */
  ownLauncher?: string;
  /** Returns the reason and the remedy if this machine cannot simulate any of its scenarios. */
  whyNotSimulable(): string | undefined;
  /** Whether a simulation has packets between machines. The bytes of a connection within one never reach the simulator. */
  hasPackets: boolean;
  /** Whether `--nats` takes precedence over `host: sim`. */
  mayLeaveSimulator: boolean;
  /** The phrase for a run in real time in a report, if it is not named for its broker. */
  whereInRealTime?: string;
  /** Throws a UserError unless the runs of one command can be performed. */
  prepare(runs: readonly { scenario: Scenario; isSimulated: boolean }[], command: PlannedCommand): void;
  /** Throws a UserError if runs of these scenarios must not overlap. Some of them may have other testbeds. */
  ensureParallel(scenarios: readonly Scenario[]): void;
  /** Whether its runs in real time cannot overlap, because they listen on the same ports. */
  hasFixedPorts(scenario: Scenario): boolean;
  describeEnvironment(scenario: Scenario): ProgramEnvironment;
  /** See `searchHostOf`. */
  describeSearchHost(wantsSimulation: boolean): HostTraits;
}

/** What a search needs to know about the host of its runs. */
export interface HostTraits {
  /** Whether a seed repeats its run exactly. Only then can a failure be shrunk. */
  repeatsRuns: boolean;
  /** Whether pilot runs can see the system's messages and timers. */
  showsMessages: boolean;
  /** Whether a run takes seconds, so that there is time for dozens of runs and not for thousands. */
  hasCostlyRuns: boolean;
  /** Its column in FAULT_KINDS. */
  faultHost: FaultHost;
}

export interface PlannedCommand {
  /** True if other machines do the runs. */
  isRemote: boolean;
  onNotice(notice: string): void;
}

/** The variables that the programs get, and the places in which they may name others. */
export interface ProgramEnvironment {
  /** The variables of each kind of program. */
  given: Record<string, unknown>[];
  commands: unknown[];
  listSources(): string[];
  /** Returns a clause that says where `list`, an entry `inheritEnv`, belongs. */
  adviseOn(list: string): string;
}

export const nodesSetup: TestbedSetup = {
  whyNotSimulable: () => undefined,
  hasPackets: false,
  mayLeaveSimulator: false,
  prepare() {},
  ensureParallel() {},
  hasFixedPorts: () => false,
  describeSearchHost: () => ({
    repeatsRuns: true,
    showsMessages: true,
    hasCostlyRuns: false,
    faultHost: 'simulatedNodes',
  }),
  describeEnvironment({ nodes }) {
    const runs = nodes.flatMap(({ run }) => ('command' in run ? [run] : []));
    const listPaths = () =>
      runs.flatMap(({ command }) => findCommandInputs({ argv: command, cwd: process.cwd() }).paths);
    return {
      given: runs.map(({ inheritEnv }) => inheritForNode(inheritEnv)),
      commands: runs.map(({ command }) => command),
      listSources: () => listProgramSources(listPaths()),
      adviseOn: (list) =>
        `add "${list}" beside its command, under "nodes.run" in the scenario or "node" in the system file`,
    };
  },
};
