import { clusterOf } from '../features/clusters/adapter/api/members.js';
import type { WireListener } from '../features/clusters/capture/live-decoding.js';
import { mayLoseRequests } from '../features/clusters/capture/run-tap.js';
import type { OutsideSystem } from '../features/clusters/outside/outside-system.js';
import { openRealProgram } from '../features/courses/program/hosts/real-program.js';
import type { NetworkTap } from '../features/simulators/network/tap.js';
import { fileSink } from '../history/io/recorder/sinks.js';
import { createProcessHost } from '../hosts/process/process-host.js';
import type { Broker } from '../nats/broker.js';
import { openBroker, parseBrokerChoice } from '../nats/open-broker.js';
import type { Scenario } from '../scenario/scenario.js';
import { inheritForMember } from '../support/inherited-variables.js';
import { createRunHeader, needsBroker, scenarioProcesses, wholeProgramOf } from './header.js';
import { RunNotStartedError } from './not-started-error.js';
import { isSystemCommand } from './open-system.js';
import { sinkRecorderFactory } from './recording.js';
import type { RunResult } from './result.js';
import type { RunControl, ScenarioRunOptions } from './run-options.js';
import { reportProgress } from './runner/progress.js';
import { createRunner, type Runner } from './runner/runner.js';

/** Performs a run in real time. */

const PROGRESS_EVERY_MS = 200;

function startBroker(name: string, plan: Parameters<typeof openBroker>[1]): Promise<Broker> {
  return openBroker(parseBrokerChoice(name), plan).catch((error: Error) => {
    // A file system error is not a broker failure.
    throw 'path' in error ? error : new RunNotStartedError(error.message);
  });
}

/** Starts a broker if a node needs one, and stops it however `body` ends. */
export async function withBroker<Result>(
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
export async function runProcesses(
  scenario: Scenario,
  { run, folder, path, outside, broker, tap }: ProcessRun,
  { host, onProgress, onNotice, onJoin, signal }: ScenarioRunOptions,
  { driver, wrapRecorder = (recorder) => recorder, onStart }: RunControl,
): Promise<Pick<RunResult, 'stepRows' | 'broken' | 'silent'>> {
  const { external } = host as ProcessHostChoice;
  const system = scenario.definition;
  // The node of a system with members is their adapter.
  const section = clusterOf(system)?.members;
  const forAdapters = section && inheritForMember(section.inheritEnv);
  const nodes = scenarioProcesses(scenario).map((node) =>
    forAdapters && isSystemCommand(system, node.run) ? { ...node, inherited: forAdapters } : node,
  );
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
    onNotice,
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
    const observer = {
      now: processes.now,
      schedule,
      tap: tapRun,
      onMessage,
      mayLoseRequests: mayLoseRequests(scenario),
    };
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
