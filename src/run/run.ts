import { mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { customAlphabet } from 'nanoid';
import { concludeIncomplete } from '../../checkers/verdict/obligations/conclude.js';
import { readHistoryFile } from '../history/io/read.js';
import { fileSink } from '../history/io/recorder/sinks.js';
import { LinkLimitError, NotSimulableError } from '../hosts/sim/not-simulable-error.js';
import type { NodeOutput } from '../hosts/sim/simulator.js';
import type { Scenario } from '../scenario/scenario.js';
import { ScenarioError } from '../scenario/scenario-error.js';
import { isAutomaticSimulator } from '../scenario/simulator-choice.js';
import { replaceFile } from '../support/files/replace-file.js';
import { maskSecrets } from '../support/secrets/redact.js';
import { slugify } from '../support/text/slug.js';
import { checkRun } from './check-run.js';
import { refuseRecordedSecrets, UnmaskableSecretError } from './declared-secrets.js';
import { createScenarioDriver } from './drivers/scenario-driver.js';
import { RunNotStartedError } from './not-started-error.js';
import { sinkRecorderFactory } from './recording.js';
import type { RunOutcome, RunResult } from './result.js';
import type { RunControl, ScenarioRunOptions } from './run-options.js';
import { runProcesses, withBroker } from './run-processes.js';
import { reportProgress } from './runner/progress.js';
import { advanceInSlices, startSimulation } from './simulate.js';
import type { InterruptedRun } from './simulation-watch.js';
import { nodesTestbed, type RealTimeOptions, type RunCleanup, testbedOf } from './testbed.js';
import { findFaultUnsupportedBy } from './unsupported-faults.js';

const newRunId = customAlphabet('0123456789abcdefghijklmnopqrstuvwxyz', 12);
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
  rejectUnsupportedFaults(scenario, options.host);
  const run = nameRun(scenario, options.host);
  const folder = createRunFolder(options.out, scenario, run);
  const path = join(folder, HISTORY_FILE);
  onHistoryPath?.(path);
  const base = { scenario, seed: scenario.seed, host: options.host.kind };
  const cleanups: RunCleanup[] = [];
  const { recorded } = options;
  const testbed = testbedOf(scenario);
  const evidence = testbed.openEvidence(scenario, options, recorded === undefined ? options.host.kind : 'recorded');
  let hasPassed = false;
  try {
    if (recorded !== undefined) replaceFile(path, recorded.history);
    const place = { run, folder, afterVerdict: (cleanup: RunCleanup) => cleanups.push(cleanup) };
    const outcome =
      recorded?.outcome ??
      (await RUN_ON_HOST[options.host.kind](scenario, { ...options, ...evidence.options }, control, place));
    if (recorded === undefined) refuseRecordedSecrets(path);
    writeNodeOutput(folder, outcome.output, testbed);
    const checked = recorded?.checked;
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
    return evidence.save(result, folder, recorded?.readRest);
  } catch (error) {
    // The next launcher repeats such a run under the same name, unless its steps came from the caller.
    if (error instanceof LinkLimitError && isAutomaticSimulator(scenario) && scenario.callerDriven === undefined)
      rmSync(folder, { recursive: true, force: true });
    if (error instanceof UnmaskableSecretError) cleanups.push(() => rm(folder, { recursive: true, force: true }));
    if (!(error instanceof RunNotStartedError)) throw error;
    const verdict = concludeIncomplete(error.message);
    return { ...base, stepRows: [], checks: [], unmet: [], verdict, asExpected: false, broken: error.message };
  } finally {
    evidence.close();
    for (const cleanup of cleanups) await cleanup(!hasPassed && options.signal?.aborted !== true);
  }
}

export function nameRun({ seed }: Scenario, host: ScenarioRunOptions['host']): string {
  return host.kind === 'sim' ? `seed-${seed}` : newRunId();
}

interface RunPlace extends Pick<RealTimeOptions, 'folder' | 'afterVerdict'> {
  /** See `nameRun`. */
  run: string;
}

/** Each runs a scenario without checking it. They throw RunNotStartedError or NotSimulableError. */
export const RUN_ON_HOST = { sim: runSimulated, nats: runInRealTime };

function runInRealTime(
  scenario: Scenario,
  options: ScenarioRunOptions,
  control: RunControl,
  { run, folder, afterVerdict }: RunPlace,
): Promise<RunOutcome> {
  const path = join(folder, HISTORY_FILE);
  return testbedOf(scenario).withRealTime(scenario, { ...options, folder, afterVerdict }, (attach) =>
    withBroker(scenario, run, options, (broker) =>
      runProcesses(scenario, { run, folder, path, attach, broker }, options, control),
    ),
  );
}

/** Writes the history and the logs of a simulation to a new folder in `out`, without checking it. Returns that folder. */
export function writeUncheckedRun({ scenario, recorded }: InterruptedRun, out: string): string {
  const folder = createRunFolder(out, scenario, `seed-${scenario.seed}`);
  const path = join(folder, HISTORY_FILE);
  replaceFile(path, recorded.history);
  writeNodeOutput(folder, recorded.outcome.output, testbedOf(scenario));
  return folder;
}

function rejectUnsupportedFaults(scenario: Scenario, host: ScenarioRunOptions['host']): void {
  const message = findFaultUnsupportedBy(host, scenario);
  if (message !== undefined) throw new ScenarioError([{ file: scenario.file, line: 0, column: 0, message }]);
}

async function runSimulated(
  scenario: Scenario,
  options: ScenarioRunOptions,
  { driver, wrapRecorder = (recorder) => recorder, onStart, whileIdle }: RunControl,
  { folder }: RunPlace,
): Promise<RunOutcome> {
  const path = join(folder, HISTORY_FILE);
  const { onProgress, signal } = options;
  const sink = fileSink(path);
  try {
    const simulation = startSimulation(
      scenario,
      (header) => wrapRecorder(sinkRecorderFactory(sink, header)),
      driver,
      options,
    );
    onStart?.({
      path,
      header: simulation.header,
      runner: simulation.runner,
      readOutput: () => simulation.outcome().output ?? [],
    });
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
  }
}

/** Creates a new folder, adding a numeric suffix if necessary, so that a run never overwrites another. */
function createRunFolder(out: string, scenario: Scenario, run: string): string {
  const name = `${slugify(maskSecrets(scenario.name), 60)}-${run}`;
  mkdirSync(out, { recursive: true, mode: 0o700 });
  for (let attempt = 1; ; attempt++) {
    const folder = join(out, attempt === 1 ? name : `${name}.${attempt}`);
    try {
      // `out` may be a folder of the user's, whose mode is not ours to change.
      mkdirSync(folder, { mode: 0o700 });
      return folder;
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== 'EEXIST') throw error;
    }
  }
}

/** Saves the output of simulated programs in a run's folder, as `<node>.<incarnation>.log`. */
export function writeNodeOutput(folder: string, output: readonly NodeOutput[] = [], testbed = nodesTestbed): void {
  for (const one of output) {
    const path = join(folder, one.file ?? `${one.node}.${one.incarnation}.log`);
    mkdirSync(dirname(path), { recursive: true });
    writeFileSync(path, testbed.maskOutput(one));
  }
}
