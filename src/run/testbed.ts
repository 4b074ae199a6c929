import type { TimeBudget } from '../../checkers/base/checker.js';
import type { Obligation } from '../../checkers/base/obligation.js';
import type { Header } from '../history/header.js';
import type { History } from '../history/history.js';
import { traitsOf } from '../history/traits.js';
import type { HostListener } from '../hosts/host.js';
import type { ProcessHostOptions } from '../hosts/process/process-host.js';
import { createSimulator, type NodeOutput, type Simulator, type SimulatorOptions } from '../hosts/sim/simulator.js';
import { isLimitSet } from '../scenario/overrides.js';
import type { Scenario } from '../scenario/scenario.js';
import { listPlannedRows, SECTIONS } from '../scenario/section.js';
import { maskSecrets } from '../support/secrets/redact.js';
import type { UnsupportedHosts } from '../system/faults/fault.js';
import type { System } from '../system/system.js';
import type { RunOutcome, RunResult, TestbedOptions } from './result.js';
import { type Supervise, superviseNodes } from './runner/participants.js';
import { nodesSetup, type TestbedSetup } from './testbed-setup.js';

/**
 * One kind of thing that a scenario can test. The core has nodes, and a section of a scenario may select another kind. The methods are
 * in the order in which a run calls them. Another testbed starts from `nodesTestbed`, and replaces what differs.
 */
export interface Testbed {
  name: string;
  setup: TestbedSetup;
  /** Returns whether repeating the scenario of a history would run commands that came with it. */
  needsRecordedCommands(scenario: HostNeeds, isSimulated: boolean): boolean;
  /** Returns an error message if the host cannot run the scenario. `checkFaults` does that for each fault, with this remedy or its own. */
  whyUnsupported(
    scenario: HostNeeds,
    host: keyof UnsupportedHosts,
    checkFaults: (remedy?: string) => string | undefined,
  ): string | undefined;
  /** Called for a run that gets a folder. `source` is its host, or `recorded` if it has been performed elsewhere. */
  openEvidence(scenario: Scenario, options: TestbedOptions, source: RunResult['host'] | 'recorded'): Evidence;

  /** Returns the accounts for the header. */
  describeBank(scenario: Scenario, system: System): Pick<Header, 'accounts' | 'groups'>;
  /** Takes what may hold a password out of the scenario's document, for the header. */
  maskSource(scenario: Scenario, source: unknown): unknown;
  /** Returns whether a request that is sent again would only queue behind the first. */
  queuesRequests(scenario: Scenario): boolean;

  /** Returns the scenario with the limits that apply in virtual time. */
  withSimulatedLimits(scenario: Scenario): Scenario;
  /** Returns the fields that it adds to the header of a simulation. */
  describeSimulation(scenario: Scenario): Pick<Header, 'native' | 'adapterSimulator' | 'timerSlack' | 'date'>;
  /** Creates the host of a simulation. `options` has what holds for every testbed. Throws NotSimulableError. */
  simulate(scenario: Scenario, options: SimulatorOptions & TestbedOptions, listener: HostListener): TestbedSimulator;

  /** Sets up what the nodes need in real time, and tears it down however `body` ends. Throws RunNotStartedError. */
  withRealTime(
    scenario: Scenario,
    options: RealTimeOptions & TestbedOptions,
    body: (attach: AttachTestbed) => Promise<RunOutcome>,
  ): Promise<RunOutcome>;

  /** Returns the text to save in the run's folder. */
  maskOutput(output: NodeOutput): string;
  /** Present if a run has no operations. It then takes the place of the scenario's checkers and expectations. */
  checkOutcome?(scenario: Scenario, history: History, budget?: TimeBudget): RunFindings;
  /** Returns what a run with operations must also meet. */
  listObligations(scenario: Scenario, history: History): Obligation[];
}

/** What decides which hosts can run a scenario. */
export type HostNeeds = Pick<Scenario, 'definition' | 'plans' | 'faults' | 'steps' | 'callerDriven' | 'isRecorded'>;

export type RunFindings = Pick<RunResult, 'checks' | 'unmet' | 'verdict'>;

/** Collects what explains a run but is no part of its history. */
export interface Evidence {
  /** The run gets these in addition to the caller's. */
  options: TestbedOptions;
  /** Writes what is worth keeping to the run's folder, and returns the result with it. See RecordedSimulation for `readRest`. */
  save(result: RunResult & { log: History }, folder: string, readRest?: () => Partial<RunOutcome>): RunResult;
  /** Called however the run ends. */
  close(): void;
}

export interface TestbedSimulator extends Simulator {
  supervise: Supervise;
  /** Whether the programs take so long to start that the user should hear of the run at once. */
  startsSlowly?: boolean;
  /** Completes the outcome of a run that is over. */
  conclude?(outcome: RunOutcome, header: Header): RunOutcome;
}

/** Must be called once the caller knows whether the files of the run's processes are worth keeping. */
export type RunCleanup = (needsEvidence: boolean) => Promise<void>;

export interface RealTimeOptions {
  /** The run's own folder. */
  folder: string;
  signal?: AbortSignal | undefined;
  onProgress?: ((text: string) => void) | undefined;
  afterVerdict(cleanup: RunCleanup): void;
}

/** Connects a testbed to a run in real time. What happens outside the host's event handlers must reach the run through `dispatch`. */
export type AttachTestbed = (ports: {
  dispatch(callback: () => void): void;
  abort(problem: string): void;
}) => AttachedTestbed;

export interface AttachedTestbed {
  /** Returns how the nodes are launched. */
  adaptHost(options: ProcessHostOptions): ProcessHostOptions;
  supervise: Supervise;
  /** Called before the host is closed. */
  close(): Promise<void>;
}

export const ATTACHED_NODES: AttachedTestbed = {
  adaptHost: (options) => options,
  supervise: superviseNodes,
  async close() {},
};

/** Programs that were written for Touchstone, and send all their messages through the relay. */
export const nodesTestbed: Testbed = {
  name: 'nodes',
  setup: nodesSetup,
  // Such nodes are adapters, and the stand-in for a history's system lacks the plan for the servers behind them.
  needsRecordedCommands: ({ definition }) => !traitsOf(definition.spec).recordsTestedProcesses,
  whyUnsupported: (_scenario, _host, checkFaults) => checkFaults(),
  openEvidence: () => ({ options: {}, save: (result) => result, close() {} }),
  describeBank({ config, nodes }, system) {
    const ids = nodes.map(({ id }) => id);
    const groups = system.groups?.(config, ids);
    return { accounts: system.accounts(config, ids), ...(groups && { groups }) };
  },
  maskSource: (_scenario, source) => source,
  queuesRequests: () => false,
  withSimulatedLimits: withPatientStart,
  describeSimulation: () => ({}),
  simulate: (_scenario, options, listener) =>
    Object.assign(createSimulator(options, listener), { supervise: superviseNodes }),
  withRealTime: (_scenario, _options, body) => body(() => ATTACHED_NODES),
  maskOutput: ({ text }) => maskSecrets(text),
  listObligations: () => [],
};

export const TESTBEDS: Readonly<Record<string, Testbed>> = { nodes: nodesTestbed };

export function testbedOf(scenario: Pick<Scenario, 'plans'>): Testbed {
  const section = listPlannedRows(scenario, SECTIONS).find(({ testbed }) => testbed !== undefined);
  return section === undefined ? nodesTestbed : TESTBEDS[section.testbed!]!;
}

/** The default of `limits.start` in the simulator, in ns. A node may wait out a lease, and waiting costs nothing there. */
const SIMULATED_START_LIMIT = 150e9;

function withPatientStart(scenario: Scenario): Scenario {
  if (isLimitSet(scenario, 'start')) return scenario;
  return { ...scenario, limits: { ...scenario.limits, start: SIMULATED_START_LIMIT } };
}
