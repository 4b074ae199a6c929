/** Estimates how long `conform` takes: in advance for a dry run, and while it runs for the progress line. */

import type { AppContext } from '../app/context.js';
import type { RunRequest } from '../app/options/run-request.js';
import { sum } from '../support/numbers.js';
import { pluralize } from '../support/pluralize.js';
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
 * Estimates the seconds of each selected scenario from those that the traces took, of which the first included the start of the members.
 * A scenario without trials has a start of its own. If nothing was traced, all scenarios get the same figure.
 */
export function estimateScenarioSeconds({ plan, selected, traceSeconds: all }: PlannedSuite): number[] {
  const [startSeconds = 1, ...traceSeconds] = all;
  const meanTraceSeconds = sum(traceSeconds) / Math.max(1, traceSeconds.length);
  const trialSeconds = plan.host === 'sim' ? meanTraceSeconds / TRIALS_PER_TRACE : REAL_TRIAL_SECONDS;
  const sizes = new Map(plan.derived?.scenarios.map(({ scenario, size }) => [scenario.name, size]));
  return selected.map(({ scenario }) => {
    const size = sizes.get(scenario.name);
    if (size === undefined) return startSeconds + trialSeconds;
    return size.trials * trialSeconds + size.starts * RESTART_SHARE * startSeconds;
  });
}

/** Estimates the time of a whole `conform` with a derived suite. */
export function estimateSuiteSeconds(suite: PlannedSuite, { jobs = suite.defaultJobs }: RunRequest): number {
  const { plan, selected, traceSeconds } = suite;
  const scenarioSeconds = (sum(estimateScenarioSeconds(suite)) * plan.derived!.seeds) / Math.min(jobs, selected.length);
  // A second start stands for those of the further jobs, and in the simulator for the test of determinism.
  return traceSeconds[0] + sum(traceSeconds) + scenarioSeconds;
}

/**
 * Returns a context whose progress lines also say how many runs are left, and how long they may take. `costs` has the expected cost of
 * each run, in any unit. The cheap runs come first, so the mean time of the finished ones would hide the restarts that are to come.
 */
export function createTimeEstimate(costs: readonly number[], context: AppContext, now = () => performance.now()) {
  const total = costs.length;
  let costLeft = sum(costs);
  let timedCost = 0;
  let done = 0;
  let firstEndedAt = 0;
  let lastEndedAt = 0;

  function describeRest(): string {
    const left = total - done;
    if (total === 1 || left === 0) return '';
    if (done < MIN_RUNS) return `; ${left} to go`;
    const seconds = (costLeft * (lastEndedAt - firstEndedAt)) / timedCost / 1000;
    return `; ${left} to go, about ${formatEstimate(seconds)}`;
  }

  const openProgress: AppContext['openProgress'] = (options) => {
    const line = context.openProgress(options);
    return { clear: line.clear, show: (label, text) => line.show(label, text + describeRest()) };
  };
  return {
    context: { ...context, openProgress },
    countRun(index: number): void {
      lastEndedAt = now();
      costLeft -= costs[index];
      if (++done === 1) firstEndedAt = lastEndedAt;
      else timedCost += costs[index];
    },
  };
}
