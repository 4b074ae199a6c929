import { mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { customAlphabet } from 'nanoid';
import { concludeIncomplete } from '../../../checkers/core/obligations/conclude.js';
import type { Header } from '../../history/header.js';
import { readHistoryFile } from '../../history/io/read.js';
import { fileSink } from '../../history/io/recorder/sinks.js';
import { revisionOf } from '../../history/revisions.js';
import type { ExternalNodes, JoinEvent } from '../../runtime/hosts/process/join/external-nodes.js';
import { createProcessHost } from '../../runtime/hosts/process/process-host.js';
import { LinkLimitError, NotSimulableError } from '../../runtime/hosts/sim/not-simulable-error.js';
import type { NodeOutput } from '../../runtime/hosts/sim/simulator.js';
import type { Broker } from '../../runtime/nats/broker.js';
import { openBroker, parseBrokerChoice } from '../../runtime/nats/open-broker.js';
import type { WireListener } from '../../runtime/network/streams/live-decoding.js';
import { joinTaps, type NetworkTap } from '../../runtime/network/streams/tap.js';
import type { OutsideSystem } from '../../runtime/outside/outside-system.js';
import { maskUnlessChecked } from '../../runtime/program/program-io.js';
import { openRealProgram } from '../../runtime/program/real-program.js';
import { withErrorPath } from '../../support/error-path.js';
import { slugify } from '../../support/slug.js';
import type { Scenario } from '../scenario/scenario.js';
import { ScenarioError } from '../scenario/scenario-error.js';
import { isAutomaticSimulator } from '../scenario/simulator-choice.js';
import { type CheckOverrides, checkRun } from './check-run.js';
import { createScenarioDriver, type ScenarioDriver } from './drivers/scenario-driver.js';
import { createRunHeader, needsBroker, scenarioProcesses, wholeProgramOf } from './header.js';
import { RunNotStartedError } from './not-started-error.js';
import { withOutsideSystem } from './outside.js';
import { openPcapFile } from './pcap-file.js';
import { chooseProxyUse } from './proxy-use.js';
import { sinkRecorderFactory } from './recording.js';
import type { RunResult } from './result.js';
import { formatRunProgress, type RunProgress } from './runner/progress.js';
import { createRunner, type Runner, type RunnerOptions } from './runner/runner.js';
import {
  advanceInSlices,
  type Simulation,
  type SimulationOutcome,
  type SnapshotOption,
  startSimulation,
} from './simulate.js';
import type { InterruptedRun } from './simulation-watch.js';
import { omitStateTraffic, startTrafficCapture, writeTraffic } from './traffic.js';
import { findFaultUnsupportedBy } from './unsupported-faults.js';

export interface ScenarioRunOptions extends SnapshotOption {
  host: { kind: 'sim' } | { kind: 'nats'; broker: string; external?: ExternalNodes };
  /** The folder in which the run's own folder is created. */
  out: string;
  /** Checking options that apply in addition to the scenario's. */
  checkOverrides?: CheckOverrides;
  /** Receives one-line status updates. While nodes run, `progress` has the figures behind the text. */
  onProgress?(text: string, progress?: RunProgress): void;
  /** Receives the tickets of external nodes, and the news of their joining. */
  onJoin?(event: JoinEvent): void;
  /** Aborts the run. Its history is sealed as unsettled. */
  signal?: AbortSignal;
  /** This run as a worker has simulated it. It is saved, and not simulated again. */
  recorded?: RecordedSimulation | undefined;
  /** Decodes and saves the members' traffic even if it passes. */
  keepsTraffic?: boolean | undefined;
  /** The file for the packets of a simulation. */
  pcap?: string | undefined;
  /** Watches the traffic of real members, which therefore get proxies. */
  tap?: NetworkTap;
}

/** A finished simulation. */
export interface RecordedSimulation {
  history: Uint8Array;
  outcome: SimulationOutcome;
  /** How long it took in real time. */
  seconds: number;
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
}

const newRunId = customAlphabet('0123456789abcdefghijklmnopqrstuvwxyz', 12);
const PROGRESS_EVERY_MS = 200;
const HISTORY_FILE = 'history.jsonl';

let onHistoryPath: ((path: string) => void) | undefined;

/** Passes the path of each history to `observer` before its run starts, for a process that may be killed during a run. */
export function observeHistoryPaths(observer: (path: string) => void): void {
  onHistoryPath = observer;
}

/**
 * Runs a scenario, records it to `<out>/<scenario>-<run>/history.jsonl`, seals the history, and then checks it. A failure
 * of the broker or of an outside command is returned as `broken`. Throws ScenarioError before starting if the host does not support one of the faults.
 */
export async function runScenario(
  scenario: Scenario,
  options: ScenarioRunOptions,
  control: RunControl = { driver: createScenarioDriver(scenario) },
): Promise<RunResult> {
  const sim = options.host.kind === 'sim';
  rejectUnsupportedFaults(scenario, options.host);
  const run = sim ? `seed-${scenario.seed}` : newRunId();
  const folder = createRunFolder(options.out, scenario, run);
  const path = join(folder, HISTORY_FILE);
  onHistoryPath?.(path);
  const base = { scenario, seed: scenario.seed, host: options.host.kind };
  const cleanups: ((needsEvidence: boolean) => Promise<void>)[] = [];
  const proxyUse = sim ? undefined : chooseProxyUse(scenario, options.tap !== undefined);
  const capture = (sim || proxyUse) && options.recorded === undefined ? startTrafficCapture(scenario) : undefined;
  const tap = joinTaps(capture?.tap, options.tap);
  let hasPassed = false;
  try {
    const outcome: SimulationOutcome = sim
      ? await runSimulated(scenario, path, options, control, tap)
      : await withOutsideSystem(
          scenario,
          {
            folder,
            proxyUse,
            signal: options.signal,
            onProgress: options.onProgress,
            afterVerdict: (cleanup) => cleanups.push(cleanup),
          },
          (outside) =>
            withBroker(scenario, run, options, (broker) =>
              runProcesses(scenario, { run, folder, path, outside, broker, tap }, options, control),
            ),
        );
    writeNodeOutput(folder, outcome.output);
    const checked = options.recorded?.checked;
    if (checked !== undefined) return { ...base, history: path, ...outcome, ...checked };
    options.onProgress?.('reading the history');
    const executed = control.onSealed?.() ?? scenario;
    const log = readHistoryFile(path);
    const result = {
      ...base,
      scenario: executed,
      history: path,
      log,
      ...outcome,
      ...checkRun(executed, log, outcome.broken ?? outcome.silent, options.checkOverrides, options.onProgress),
    };
    hasPassed = result.verdict.verdict === 'pass' && result.asExpected;
    const captured = hasPassed && !options.keepsTraffic ? undefined : (outcome.traffic ?? capture?.decode());
    if (captured === undefined) return result;
    const traffic = scenario.trials ? omitStateTraffic(captured, log) : captured;
    writeTraffic(folder, traffic, log);
    return { ...result, traffic };
  } catch (error) {
    // The native simulator repeats such a run under the same name. A live run cannot be repeated.
    if (error instanceof LinkLimitError && isAutomaticSimulator(scenario) && scenario.live === undefined)
      rmSync(folder, { recursive: true, force: true });
    if (!(error instanceof RunNotStartedError)) throw error;
    const verdict = concludeIncomplete(error.message);
    return { ...base, stepRows: [], checks: [], unmet: [], verdict, asExpected: false, broken: error.message };
  } finally {
    for (const cleanup of cleanups) await cleanup(!hasPassed && options.signal?.aborted !== true);
  }
}

/** Writes the history and the logs of a simulation to a new folder in `out`, without checking it. Returns that folder. */
export function writeUncheckedRun({ scenario, recorded }: InterruptedRun, out: string): string {
  const folder = createRunFolder(out, scenario, `seed-${scenario.seed}`);
  const path = join(folder, HISTORY_FILE);
  withErrorPath(path, () => writeFileSync(path, recorded.history));
  writeNodeOutput(folder, recorded.outcome.output);
  return folder;
}

function rejectUnsupportedFaults(scenario: Scenario, host: ScenarioRunOptions['host']): void {
  const message = findFaultUnsupportedBy(host, scenario);
  if (message !== undefined) throw new ScenarioError([{ file: scenario.file, line: 0, column: 0, message }]);
}

function startBroker(name: string, plan: Parameters<typeof openBroker>[1]): Promise<Broker> {
  return openBroker(parseBrokerChoice(name), plan).catch((error: Error) => {
    // A file system error is not a broker failure.
    throw 'path' in error ? error : new RunNotStartedError(error.message);
  });
}

/** Starts a broker if a node needs one, and stops it however `body` ends. */
async function withBroker<Result>(
  scenario: Scenario,
  run: string,
  { host, onProgress }: ScenarioRunOptions,
  body: (broker: Broker | undefined) => Promise<Result>,
): Promise<Result> {
  const { broker: name, external } = host as ProcessHostChoice;
  if (external === undefined && !needsBroker(scenario)) return body(undefined);
  onProgress?.('starting the broker');
  const broker = await startBroker(name, { run, nodes: scenarioProcesses(scenario).map(({ id }) => id), external });
  try {
    return await body(broker);
  } finally {
    await broker.stop();
  }
}

type ProcessHostChoice = Extract<ScenarioRunOptions['host'], { kind: 'nats' }>;

interface ProcessRun {
  run: string;
  folder: string;
  path: string;
  outside: OutsideSystem | undefined;
  broker: Broker | undefined;
  tap: NetworkTap | undefined;
}

/** Runs the nodes as real processes, on NATS or on stdio. */
async function runProcesses(
  scenario: Scenario,
  { run, folder, path, outside, broker, tap }: ProcessRun,
  { host, onProgress, onJoin, signal }: ScenarioRunOptions,
  { driver, wrapRecorder = (recorder) => recorder, onStart }: RunControl,
): Promise<Pick<RunResult, 'stepRows' | 'broken' | 'silent'>> {
  const { external } = host as ProcessHostChoice;
  const nodes = scenarioProcesses(scenario);
  const system = scenario.definition;
  const header = createRunHeader(scenario, system, { run, host: 'nats', identities: broker?.identities ?? 'enforced' });
  let sealed: () => void = () => {};
  let failure: { error: unknown } | undefined;
  const done = new Promise<void>((resolve) => (sealed = resolve));
  // The host calls the runner from the event loop, where an exception would end the process and all other runs.
  const guard =
    <Args extends unknown[]>(callback: (...args: Args) => void) =>
    (...args: Args) => {
      try {
        if (failure === undefined) callback(...args);
      } catch (error) {
        failure = { error };
        sealed();
      }
    };
  const dispatch = guard((callback: () => void) => runner.finished() || callback());
  const runner: Runner = createRunner({
    scenario,
    system,
    header,
    driver,
    outside: outside?.attach(dispatch, (problem) => runner.abort(problem)),
    recorder: wrapRecorder(sinkRecorderFactory(fileSink(path), header)),
    onFinish: sealed,
  });
  const interrupt = guard(() => runner.abort('interrupted'));
  const listener = Object.fromEntries(Object.entries(runner.listener).map(([name, on]) => [name, guard(on)]));
  const processes = await createProcessHost(
    {
      broker,
      run,
      system: system.name,
      systemFile: system.file,
      nodes,
      out: folder,
      external,
      onJoin,
      onProgress,
      signal,
      extras: outside?.forNodes,
    },
    { ...runner.listener, ...listener },
  ).catch((error: Error) => {
    throw new RunNotStartedError(error.message);
  });
  const whole = wholeProgramOf(scenario);
  const program = whole && openRealProgram(whole, folder, dispatch, runner.abort);
  const ticker = setInterval(() => {
    runner.flush();
    if (!runner.awaitsMembers()) reportProgress(runner.progress(), onProgress);
  }, PROGRESS_EVERY_MS);
  const schedule: typeof processes.schedule = (time, action) => processes.schedule(time, guard(action));
  const onMessage: WireListener = (...message) => {
    let outcome: ReturnType<WireListener>;
    dispatch(() => (outcome = runner.listener.wireMessage?.(...message)));
    return outcome;
  };
  try {
    // What servers send while they shut down is no part of the run.
    const tapRun: NetworkTap = (packet) => dispatch(() => tap?.(packet));
    const observer = { now: processes.now, schedule, revision: revisionOf(scenario), tap: tapRun, onMessage };
    runner.start({ ...processes, program, members: outside?.members?.attach(dispatch, observer), schedule });
    onStart?.({ path, header, runner });
    if (signal?.aborted) interrupt();
    else signal?.addEventListener('abort', interrupt);
    await done;
  } finally {
    clearInterval(ticker);
    signal?.removeEventListener('abort', interrupt);
    await program?.close();
    await processes.close();
  }
  if (failure !== undefined) throw failure.error;
  const writeError = runner.writeError();
  if (writeError !== undefined) throw writeError;
  if (runner.awaitsMembers()) throw new RunNotStartedError(runner.broken());
  return { stepRows: driver.stepRows, broken: runner.broken(), silent: runner.silent() };
}

async function runSimulated(
  scenario: Scenario,
  path: string,
  { onProgress, signal, recorded, pcap, snapshots }: ScenarioRunOptions,
  { driver, wrapRecorder = (recorder) => recorder, onStart, whileIdle }: RunControl,
  trafficTap: NetworkTap | undefined,
): Promise<SimulationOutcome> {
  if (recorded !== undefined) {
    withErrorPath(path, () => writeFileSync(path, recorded.history));
    return recorded.outcome;
  }
  const pcapFile = pcap === undefined ? undefined : openPcapFile(pcap);
  const tap = joinTaps(trafficTap, pcapFile?.tap);
  const sink = fileSink(path);
  try {
    const simulation = startSimulation(scenario, (header) => wrapRecorder(sinkRecorderFactory(sink, header)), driver, {
      tap,
      snapshots,
    });
    onStart?.({ path, header: simulation.header, runner: simulation.runner });
    await advanceInSlices(simulation, signal, {
      shouldPause: () => whileIdle?.() !== undefined,
      async onPause() {
        reportProgress(simulation.runner.progress(), onProgress);
        for (let idle = whileIdle?.(); idle !== undefined; idle = whileIdle?.()) {
          simulation.runner.flush();
          await idle;
        }
      },
    });
    return simulation.outcome();
  } catch (error) {
    // The history stays unsealed, so that it can never pass a later check.
    if (error instanceof NotSimulableError) sink.close();
    throw error;
  } finally {
    pcapFile?.close();
  }
}

function reportProgress(progress: RunProgress, onProgress: ScenarioRunOptions['onProgress']): void {
  onProgress?.(formatRunProgress(progress), progress);
}

/** Creates a new folder, adding a numeric suffix if necessary, so that a run never overwrites another. */
function createRunFolder(out: string, scenario: Scenario, run: string): string {
  const name = `${slugify(scenario.name, 60)}-${run}`;
  mkdirSync(out, { recursive: true });
  for (let attempt = 1; ; attempt++) {
    const folder = join(out, attempt === 1 ? name : `${name}.${attempt}`);
    try {
      mkdirSync(folder);
      return folder;
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== 'EEXIST') throw error;
    }
  }
}

/** Saves the output of simulated programs in a run's folder, as `<node>.<incarnation>.log`. */
function writeNodeOutput(folder: string, output: readonly NodeOutput[] = []): void {
  for (const { node, incarnation, text, file = `${node}.${incarnation}.log` } of output) {
    mkdirSync(dirname(join(folder, file)), { recursive: true });
    writeFileSync(join(folder, file), maskUnlessChecked(file, text));
  }
}
