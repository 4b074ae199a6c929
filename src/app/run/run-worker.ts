import { readFileSync } from 'node:fs';
import { digestRun } from '../../run/divergence.js';
import { launcherOf } from '../../run/launcher.js';
import { fromPortableScenario, type PortableScenario } from '../../run/open-system.js';
import type { RunResult } from '../../run/result.js';
import { observeHistoryPaths } from '../../run/run.js';
import type { RecordedSimulation } from '../../run/run-options.js';
import { checkRecording, recordInSimulation } from '../../run/simulate-in-memory.js';
import { findUnsupportedFeature } from '../../run/unsupported-features.js';
import { type KnownRun, sendInterimResult, serveTasks } from '../../run/worker-pool.js';
import type { Activity } from '../../support/activity.js';
import { addSecrets, type Secret } from '../../support/secrets/redact.js';
import type { AppContext } from '../context.js';
import { EXIT } from '../exit-code.js';
import { checkOverridesOf, type OptionFlags, parseRunRequest, type RunRequest } from '../options/run-request.js';
import { explainError } from '../user-errors.js';
import { measureCoverage } from './conformance-run.js';
import { PERFORMERS, type RunSharing } from './performer.js';
import { performRunTask, type RunTask, type RunTaskResult } from './run-task.js';

export interface WorkerRunTask extends Pick<RunTask, 'index' | 'hostChoice'> {
  scenario: PortableScenario;
  flags: OptionFlags;
  program: readonly string[];
  /** The secrets that the parent knows, which the saved logs must not show either. */
  secrets: Secret[];
  sharing: RunSharing;
  showsProgress: boolean;
  isHostable: boolean;
  hosting: KnownRun | undefined;
}

export interface WorkerRunResult {
  /** Absent if the run was hosted and is not clean. Nothing of it was saved. */
  result?: RunTaskResult;
  /** Present if a hostable run was clean in processes. */
  digest?: string;
}

/** What the parent shows during a run, or needs if it has to kill the worker. */
export type WorkerNews = Activity | { notice: string } | { index: number; history: string };

// This module is the entry point of a worker process. If the parent dies, the worker exits, which stops its children.
process.on('disconnect', () =>
  Promise.all(Object.values(PERFORMERS).map(({ close }) => close?.())).finally(() => process.exit(EXIT.asExpected)),
);
serveTasks((given: WorkerRunTask) => {
  observeHistoryPaths((history) => sendInterimResult({ index: given.index, history } satisfies WorkerNews));
  // The worker's next task may come from another pool.
  return performTask(given).finally(() => observeHistoryPaths(() => {}));
});

async function performTask(given: WorkerRunTask): Promise<WorkerRunResult> {
  const { index, hostChoice, hosting } = given;
  addSecrets(given.secrets);
  let request: RunRequest;
  try {
    request = await parseRunRequest(given.flags);
  } catch (error) {
    // The file of a custom checker may have changed since the parent loaded it.
    return { result: { index, ...explainError(error, process.env) } };
  }
  const task = { index, hostChoice, scenario: fromPortableScenario(given.scenario), request };
  const recorded = hosting && (await recordHostedRun(task, hosting));
  if (hosting !== undefined && recorded === undefined) return {};
  const hooks = {
    ...given.sharing,
    ...(recorded && { recorded: () => recorded }),
  };
  const { result, run } = await performRunTask(task, createContext(given), hooks);
  if (run?.log === undefined) return { result };
  // The coverage saves the parent from reading the history.
  if (hasPassed(run) && 'report' in result && !result.interrupted && findUnsupportedFeature(run.log) === undefined)
    result.coverage = measureCoverage(run, run.log, task.scenario.definition.spec.promises ?? []);
  const history = given.isHostable && hosting === undefined && readFileSync(run.history!);
  return history && isCleanRun(run, history) ? { result, digest: digestRun(history) } : { result };
}

/** Returns undefined unless the run is clean. Nothing listens for SIGINT here, so it ends even an endless loop. */
async function recordHostedRun(
  { scenario, request }: RunTask,
  known: KnownRun,
): Promise<RecordedSimulation | undefined> {
  let startedAt = 0;
  const openKnown = () => fromPortableScenario(known.scenario);
  const recording = await launcherOf(scenario).hosting!.perform(openKnown, known.digest, () => {
    startedAt = performance.now();
    return recordInSimulation(scenario, Infinity, {});
  });
  const { log, serialize, isCut: _, ...outcome } = recording;
  const history = serialize();
  const run = checkRecording(scenario, recording, checkOverridesOf(request));
  if (!isCleanRun(run, history)) return undefined;
  const { checks, unmet, verdict, asExpected } = run;
  const seconds = (performance.now() - startedAt) / 1000;
  return { history, outcome, checked: { checks, unmet, verdict, asExpected, log }, seconds };
}

function hasPassed({ verdict, asExpected, broken }: RunResult): boolean {
  return verdict.verdict === 'pass' && asExpected && broken === undefined;
}

/** A frame of Node.js or of the link, in a log or in a history's JSON. Those calls differ under hosting, and the program's own do not. */
const FOREIGN_FRAME = / {4}at [^\n\\]*(node:|links\/node\/)/;

/** A clean run is complete, shows nothing wrong, and has no stack trace that hosting would change. It may be undecided. */
function isCleanRun(run: RunResult, history: Uint8Array): boolean {
  const isUndecided = run.verdict.verdict === 'unknown' && run.unmet.length === 0 && run.broken === undefined;
  const saved = [Buffer.from(history).toString('latin1'), ...(run.output ?? []).map(({ text }) => text)];
  return (hasPassed(run) || isUndecided) && !saved.some((text) => text.includes('    at ') && FOREIGN_FRAME.test(text));
}

function createContext({ program, showsProgress }: WorkerRunTask): AppContext {
  const send: (news: WorkerNews) => void = sendInterimResult;
  return {
    program,
    env: process.env,
    interruptible,
    openProgress: () => ({ show: (label, text) => showsProgress && send({ label, text }), clear() {} }),
    onJoin() {},
    onNotice: (notice) => send({ notice }),
  };
}

async function interruptible<T>(work: (signal: AbortSignal) => Promise<T>): Promise<T> {
  const controller = new AbortController();
  const interrupt = (): void => controller.abort();
  process.on('SIGINT', interrupt);
  try {
    return await work(controller.signal);
  } finally {
    process.off('SIGINT', interrupt);
  }
}
