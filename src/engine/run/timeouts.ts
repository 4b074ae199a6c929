import type { Host } from '../../runtime/hosts/host.js';
import type { Timer } from '../../runtime/node-api/program.js';

/**
 * Returns a variant of `host.schedule` for timeouts. It postpones the action by the time for which the machine stalls in
 * the meantime, because a node that could not run is not slow.
 */
export function createTimeoutScheduler({
  schedule,
  stalledTime,
}: Pick<Host, 'schedule' | 'stalledTime'>): Host['schedule'] {
  if (stalledTime === undefined) return schedule;
  return (time, action) => {
    const stalledBefore = stalledTime();
    let timer: Timer;
    const wait = (due: number): void => {
      timer = schedule(due, () => {
        const postponed = time + stalledTime() - stalledBefore;
        if (postponed > due) wait(postponed);
        else action();
      });
    };
    wait(time);
    return { cancel: () => timer.cancel() };
  };
}
