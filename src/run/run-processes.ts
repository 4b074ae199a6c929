import { fileSink } from '../history/io/recorder/sinks.js';
import { addLoginSecret } from '../hosts/process/node-launcher.js';
import { createProcessHost } from '../hosts/process/process-host.js';
import type { Broker } from '../nats/broker.js';
import { openBroker, parseBrokerChoice } from '../nats/open-broker.js';
import type { Scenario } from '../scenario/scenario.js';
import { createRunHeader, needsBroker, scenarioProcesses } from './header.js';
import { RunNotStartedError } from './not-started-error.js';
import { sinkRecorderFactory } from './recording.js';
import type { RunResult } from './result.js';
import type { RunControl, ScenarioRunOptions } from './run-options.js';
import { reportProgress } from './runner/progress.js';
import { createRunner, type Runner } from './runner/runner.js';
import type { AttachTestbed } from './testbed.js';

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
  attach: AttachTestbed;
  broker: Broker | undefined;
}

/** Runs the nodes as real processes, on NATS or on stdio. */
export async function runProcesses(
  scenario: Scenario,
  { run, folder, path, attach, broker }: ProcessRun,
  { host, onProgress, onNotice, onJoin, signal }: ScenarioRunOptions,
  { driver, wrapRecorder = (recorder) => recorder, onStart }: RunControl,
): Promise<Pick<RunResult, 'stepRows' | 'broken' | 'silent'>> {
  const { external } = host as ProcessHostChoice;
  const system = scenario.definition;
  if (broker?.kind === 'url') addLoginSecret(broker.harness, true);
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
    recorder: wrapRecorder(sinkRecorderFactory(fileSink(path), header)),
    onFinish: sealed,
  });
  const interrupt = guard(() => runner.abort('interrupted'));
  const listener = Object.fromEntries(Object.entries(runner.listener).map(([name, on]) => [name, guard(on)]));
  const testbed = attach({ dispatch, abort: runner.abort });
  const hostOptions = testbed.adaptHost({
    broker,
    run,
    system: system.name,
    systemFile: system.file,
    nodes: scenarioProcesses(scenario),
    out: folder,
    external,
    onJoin,
    onProgress,
    signal,
  });
  const processes = await createProcessHost(hostOptions, { ...runner.listener, ...listener }).catch((error: Error) => {
    throw new RunNotStartedError(error.message);
  });
  const ticker = setInterval(() => {
    runner.flush();
    if (!runner.isPreparing()) reportProgress(runner.progress(), onProgress);
  }, PROGRESS_EVERY_MS);
  const schedule: typeof processes.schedule = (time, action) => processes.schedule(time, guard(action));
  try {
    runner.start({ ...processes, schedule }, testbed.supervise);
    onStart?.({ path, header, runner });
    if (signal?.aborted) interrupt();
    else signal?.addEventListener('abort', interrupt);
    await done;
  } finally {
    clearInterval(ticker);
    signal?.removeEventListener('abort', interrupt);
    await testbed.close();
    await processes.close();
  }
  if (failure !== undefined) throw failure.error;
  const writeError = runner.writeError();
  if (writeError !== undefined) throw writeError;
  if (runner.isPreparing()) throw new RunNotStartedError(runner.broken());
  return { stepRows: driver.stepRows, broken: runner.broken(), silent: runner.silent() };
}
