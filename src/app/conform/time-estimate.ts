/** Estimates how long `conform` takes: in advance for a dry run, and while it runs for the progress line. */

import { pluralize } from '../../support/pluralize.js';
import type { AppContext } from '../context.js';
import type { RunRequest } from '../options/run-request.js';
import type { PlannedSuite } from './plan-suite.js';

/** The first runs include the start of the members, so an estimate needs this many finished runs. */
const MIN_RUNS = 3;

export function formatEstimate(seconds: number): string {
  return seconds < 55
    ? `${10 * Math.max(1, Math.round(seconds / 10))} s`
    : pluralize(Math.round(seconds / 60), 'minute');
}

/** In real time a trial mostly waits, and takes about this many seconds. */
const REAL_TRIAL_SECONDS = 0.6;
/** A trace takes about as long as this many trials, because it sends its request twice and then waits for late work. */
const TRIALS_PER_TRACE = 3;
/** The share of a full start that a restart after a crash takes. Only one member starts, and its data is in place. */
const RESTART_SHARE = 0.4;

/**
 * Estimates the time of a whole `conform` from the seconds that its traces took, of which the first included the start of the
 * members. A scenario without trials has a start of its own.
 */
export function estimateSuiteSeconds(
  { plan, selected, defaultJobs }: PlannedSuite,
  { jobs = defaultJobs }: RunRequest,
  [startSeconds, ...traceSeconds]: readonly number[],
): number {
  const { scenarios, seeds } = plan.derived!;
  const tracingSeconds = traceSeconds.reduce((sum, seconds) => sum + seconds, 0);
  const meanTraceSeconds = tracingSeconds / Math.max(1, traceSeconds.length);
  const trialSeconds = plan.host === 'sim' ? meanTraceSeconds / TRIALS_PER_TRACE : REAL_TRIAL_SECONDS;
  const sizes = new Map(scenarios.map(({ scenario, size }) => [scenario.name, size]));
  function estimateScenario(name: string): number {
    const size = sizes.get(name);
    if (size === undefined) return startSeconds + trialSeconds;
    return size.trials * trialSeconds + size.starts * RESTART_SHARE * startSeconds;
  }
  const secondsPerSeed = selected.reduce((sum, { scenario }) => sum + estimateScenario(scenario.name), 0);
  // The second start stands for those of the further jobs, and in the simulator for the test of determinism.
  return 2 * startSeconds + tracingSeconds + (secondsPerSeed * seeds) / Math.min(jobs, selected.length);
}

/** Returns a context whose progress lines also say how many runs are left, and how long they may take. */
export function createTimeEstimate(total: number, context: AppContext, now = () => performance.now()) {
  let done = 0;
  let firstEndedAt = 0;
  let lastEndedAt = 0;

  function describeRest(): string {
    const left = total - done;
    if (total === 1 || left === 0) return '';
    if (done < MIN_RUNS) return `; ${left} to go`;
    const seconds = (left * (lastEndedAt - firstEndedAt)) / (done - 1) / 1000;
    return `; ${left} to go, about ${formatEstimate(seconds)}`;
  }

  const openProgress: AppContext['openProgress'] = (options) => {
    const line = context.openProgress(options);
    return { clear: line.clear, show: (label, text) => line.show(label, text + describeRest()) };
  };
  return {
    context: { ...context, openProgress },
    countRun(): void {
      lastEndedAt = now();
      if (++done === 1) firstEndedAt = lastEndedAt;
    },
  };
}
