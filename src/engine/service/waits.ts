import { isHurriedRun } from '../../history/trials.js';
import { parseDuration } from '../../runtime/node-api/duration.js';
import type { Scenario } from '../scenario/scenario.js';

/**
 * How long trials wait. Simulated time is cheap, so there every run has all of the patience. In real time, a run that looks for
 * findings is hurried: it asks brokers to redeliver at once, and gives a differing state only a few seconds. That can make a correct
 * service look wrong, so each finding is confirmed by a run with `first` or `fresh`, which is never hurried.
 * Durations are in ns.
 */
export interface TrialPace {
  isRealTime: boolean;
  isHurried: boolean;
  /** The wait after each request, and the one that is tried if serial runs do not repeat. */
  wait: number;
  slowWait: number;
  /** How long the service may take to work again. */
  patience: number;
  /** How long a differing state is watched after a fault, in the request itself and in its background work. */
  watch: { foreground: number; background: number };
  /** A member may repeat a step whose reply was lost after a back-off, when the state already looks right. */
  retryTime: number;
}

/** Many locks and retries last 30 s by default. */
export const LONG_WAIT = 35e9;
const RETRY_TIME = 10e9;
const HURRIED_MARGIN = 2e9;

/** Among the omissions of a run that has skipped a broker's timeout. */
export const EARLY_REDELIVERY = 'what expires before a redelivery, which trials in real time ask for early';

export function chooseTrialPace(scenario: Scenario, host: string): TrialPace {
  const { settle, patience = settle } = scenario.limits;
  const [isRealTime, isHurried] = [host !== 'sim', isHurriedRun(scenario, host)];
  const { wait = Math.min(patience, isRealTime ? HURRIED_MARGIN : LONG_WAIT) } = scenario.trials!;
  const common = { isRealTime, isHurried, wait, patience };
  if (!isRealTime) {
    const watch = { foreground: patience, background: patience };
    return { ...common, watch, slowWait: Math.max(wait, Math.min(patience, LONG_WAIT)), retryTime: RETRY_TIME };
  }
  // A derived scenario adds the lease of a job to the patience of the system file.
  const stated = (Object(scenario.source).generated && parseDuration(scenario.definition.limits?.patience)) || patience;
  const brief = 2 * wait + HURRIED_MARGIN;
  return {
    ...common,
    slowWait: brief,
    watch: isHurried ? { foreground: brief, background: brief } : { foreground: stated, background: patience },
    retryTime: Math.min(stated, RETRY_TIME),
  };
}
