import { runWorkerPool } from '../../../run/worker-pool.js';
import type { AdmittedWork } from './job-session.js';

/** The outcome of a job's trial on this worker. */
export interface TrialOutcome {
  refusal: string | undefined;
  /** Returns true if another trial could end differently. */
  isOutdated(): boolean;
}

/** A failed trial is repeated after this time, because the user may have installed a missing package. */
const RETRIAL_MS = 30_000;

/** Runs the work's trial in a child process. Returns undefined if it has none. Throws the signal's reason. */
export async function runJobTrial(
  { entry, trial, findChangedFile }: AdmittedWork,
  signal: AbortSignal,
): Promise<TrialOutcome | undefined> {
  if (trial === undefined) return undefined;
  const tasks = [trial.task];
  let refusal: string | undefined;
  const fail = (cause: string): void => {
    refusal = `a trial run failed on this worker: ${cause}.`;
  };
  await runWorkerPool<object, unknown>({
    entry,
    jobs: 1,
    signal,
    next: () => tasks.pop(),
    onResult(result) {
      refusal = trial.findRefusal(result);
    },
    onWorkerExit: (_task, cause) => fail(`the simulating process exited with ${cause}`),
    onTaskError: (_task, error) => fail(error),
  });
  signal.throwIfAborted();
  const retryAt = refusal === undefined ? Infinity : performance.now() + RETRIAL_MS;
  return { refusal, isOutdated: () => performance.now() >= retryAt || findChangedFile?.() !== undefined };
}
