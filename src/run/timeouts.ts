import type { Host } from '../hosts/host.js';
import type { Timer } from '../hosts/node-api/program.js';

/**
 * Returns a variant of `host.schedule` for timeouts. It postpones the action by the time for which the machine lags in
 * the meantime, because a node that could not run is not slow.
 */
export function createTimeoutScheduler({ schedule, lagTime }: Pick<Host, 'schedule' | 'lagTime'>): Host['schedule'] {
  if (lagTime === undefined) return schedule;
  return (time, action) => {
    const lagBefore = lagTime();
    let timer: Timer;
    const wait = (due: number): void => {
      timer = schedule(due, () => {
        const postponed = time + lagTime() - lagBefore;
        if (postponed > due) wait(postponed);
        else action();
      });
    };
    wait(time);
    return { cancel: () => timer.cancel() };
  };
}
