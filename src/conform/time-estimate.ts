/** Estimates how long the rest of `conform` takes, for the progress line. */

import type { AppContext } from '../app/context.js';
import { sum } from '../support/numbers.js';
import { pluralize } from '../support/text/pluralize.js';

/** The first runs include the start of the members, so an estimate needs this many finished runs. */
const MIN_RUNS = 3;

export function formatEstimate(seconds: number): string {
  return seconds < 55
    ? `${10 * Math.max(1, Math.round(seconds / 10))} s`
    : pluralize(Math.round(seconds / 60), 'minute');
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
