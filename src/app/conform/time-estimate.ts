import { pluralize } from '../../support/pluralize.js';
import type { AppContext } from '../context.js';
import type { RunRequest } from '../options/run-request.js';
import type { PlannedSuite } from './plan-suite.js';

/** The first runs also pay for starts, so an estimate needs a few. */
const MIN_RUNS = 3;

export function formatEstimate(seconds: number): string {
  return seconds < 55
    ? `${10 * Math.max(1, Math.round(seconds / 10))} s`
    : pluralize(Math.round(seconds / 60), 'minute');
}

/** In real time a trial mostly waits, and takes about this many seconds. */
const REAL_TRIAL_SECONDS = 0.6;
/** A trace sends its request twice, and then waits for late work. */
const TRIALS_PER_TRACE = 3;
/** A start after a crash is that of one member, with its data in place. */
const RESTART_SHARE = 0.4;

/**
 * Estimates the time of a whole `conform` from the seconds that its traces took, of which the first included the start of the
 * members. A scenario without trials has a start of its own.
 */
export function estimateSuiteSeconds(
  { plan, derived, selected, defaultJobs }: PlannedSuite,
  { jobs = defaultJobs }: RunRequest,
  [start, ...traces]: readonly number[],
): number {
  const observing = traces.reduce((sum, seconds) => sum + seconds, 0);
  const trial = plan.host === 'sim' ? observing / Math.max(1, traces.length) / TRIALS_PER_TRACE : REAL_TRIAL_SECONDS;
  const sizes = new Map(derived!.scenarios.map(({ scenario, size }) => [scenario.name, size]));
  const running = selected.reduce((sum, { scenario }) => {
    const size = sizes.get(scenario.name);
    return sum + (size === undefined ? start + trial : size.trials * trial + size.starts * RESTART_SHARE * start);
  }, 0);
  // Each further job starts members of its own, and in the simulator so does the test of whether they repeat.
  return 2 * start + observing + (running * plan.derived!.seeds) / Math.min(jobs, selected.length);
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
