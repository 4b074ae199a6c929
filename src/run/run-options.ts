import type { Header } from '../history/header.js';
import type { ExternalNodes, JoinEvent } from '../hosts/process/join/external-nodes.js';
import type { NodeOutput } from '../hosts/sim/simulator.js';
import type { Scenario } from '../scenario/scenario.js';
import type { CheckOverrides } from './check-run.js';
import type { ScenarioDriver } from './drivers/scenario-driver.js';
import type { RunOutcome, RunResult, TestbedOptions } from './result.js';
import type { RunProgress } from './runner/progress.js';
import type { RunnerOptions } from './runner/runner.js';
import type { Simulation } from './simulate.js';

export interface ScenarioRunOptions extends TestbedOptions {
  host: { kind: 'sim' } | { kind: 'nats'; broker: string; external?: ExternalNodes };
  /** The folder in which the run's own folder is created. */
  out: string;
  /** Checking options that apply in addition to the scenario's. */
  checkOverrides?: CheckOverrides;
  /** Receives one-line status updates. While nodes run, `progress` has the figures behind the text. */
  onProgress?(text: string, progress?: RunProgress): void;
  /** Receives a sentence that the user should see at once. It is not escaped. */
  onNotice?(text: string): void;
  /** Receives the tickets of external nodes, and the news of their joining. */
  onJoin?(event: JoinEvent): void;
  /** Aborts the run. Its history is sealed as unsettled. */
  signal?: AbortSignal;
  /** Set if the run has been performed elsewhere, as by a worker. It is then only saved and checked. */
  recorded?: RecordedSimulation | undefined;
}

/** A finished run. */
export interface RecordedSimulation {
  history: Uint8Array;
  outcome: RunOutcome;
  /** How long it took in real time. */
  seconds: number;
  /** Returns the parts of the outcome that are costly, and were left out until they are needed. */
  readRest?(): Partial<RunOutcome>;
  /** Present if it has been checked too. The history is then not parsed again. */
  checked?: Pick<RunResult, 'checks' | 'unmet' | 'verdict' | 'asExpected' | 'log'> | undefined;
}

/** Supplies the steps of a run and watches it. By default, the scenario has all steps and nothing watches. */
export interface RunControl {
  driver: ScenarioDriver;
  /** Returns the recorder to use in place of this one. */
  wrapRecorder?(recorder: RunnerOptions['recorder']): RunnerOptions['recorder'];
  /** Called when the nodes have been launched. */
  onStart?(run: StartedRun): void;
  /** Returns a promise while the driver is waiting for a step. A simulation stands still until it resolves. */
  whileIdle?(): Promise<void> | undefined;
  /** Called when the history is sealed and all processes have stopped. Returns the scenario to check it against. */
  onSealed?(): Scenario;
}

export interface StartedRun {
  path: string;
  header: Header;
  runner: Simulation['runner'];
  /** Returns what simulated programs have printed so far. */
  readOutput?(): readonly NodeOutput[];
}
