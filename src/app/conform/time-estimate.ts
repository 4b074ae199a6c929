import { pluralize } from '../../support/pluralize.js';
import type { AppContext } from '../context.js';

/** The first runs also pay for starts, so an estimate needs a few. */
const MIN_RUNS = 3;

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
    const time =
      seconds < 55 ? `${10 * Math.max(1, Math.round(seconds / 10))} s` : pluralize(Math.round(seconds / 60), 'minute');
    return `; ${left} to go, about ${time}`;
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
