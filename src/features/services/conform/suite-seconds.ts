import type { RunRequest } from '../../../app/options/run-request.js';
import { sum } from '../../../support/numbers.js';
import type { PlannedDerivedSuite } from './plan-derived-suite.js';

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
export function estimateScenarioSeconds({ plan, derived, selected, traceSeconds: all }: PlannedDerivedSuite): number[] {
  const [startSeconds = 1, ...traceSeconds] = all;
  const meanTraceSeconds = sum(traceSeconds) / Math.max(1, traceSeconds.length);
  const trialSeconds = plan.host === 'sim' ? meanTraceSeconds / TRIALS_PER_TRACE : REAL_TRIAL_SECONDS;
  const sizes = new Map(derived.scenarios.map(({ scenario, size }) => [scenario.name, size]));
  return selected.map(({ scenario }) => {
    const size = sizes.get(scenario.name);
    if (size === undefined) return startSeconds + trialSeconds;
    return size.trials * trialSeconds + size.starts * RESTART_SHARE * startSeconds;
  });
}

/** Estimates the time of a whole `conform` with a derived suite. */
export function estimateSuiteSeconds(suite: PlannedDerivedSuite, { jobs = suite.defaultJobs }: RunRequest): number {
  const { plan, selected, traceSeconds } = suite;
  const scenarioSeconds = (sum(estimateScenarioSeconds(suite)) * plan.derived!.seeds) / Math.min(jobs, selected.length);
  // A second start stands for those of the further jobs, and in the simulator for the test of determinism.
  return traceSeconds[0] + sum(traceSeconds) + scenarioSeconds;
}
