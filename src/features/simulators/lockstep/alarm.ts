import type { Timer } from '../../../hosts/node-api/program.js';
import type { IncarnationContext } from '../../../hosts/sim/incarnation.js';

/**
 * An alarm fires after at least MIN_TIMER_DELAY ns. The minimum doubles, up to MAX_POLL_DELAY, with each consecutive step
 * that an alarm causes, so that a program that polls in a tight loop does not keep virtual time from advancing.
 */
const MIN_TIMER_DELAY = 1000;
const MAX_POLL_DELAY = 1_000_000;

/** Wakes a link for its program's earliest timer. */
export interface Alarm {
  /** Fires when the monotonic clock reaches `time`, or never if that is undefined. Replaces the previous time. */
  set(time: number | undefined): void;
  /** Notes that a step has another cause than this alarm. */
  resetBackoff(): void;
}

export function createAlarm(context: IncarnationContext, wake: () => void): Alarm {
  const { clock } = context;
  let pending: { time: number; timer: Timer } | undefined;
  let minDelay = MIN_TIMER_DELAY;

  function set(time: number | undefined): void {
    if (pending?.time === time) return;
    pending?.timer.cancel();
    pending = undefined;
    if (time === undefined) return;
    const delay = Math.max(minDelay, Math.ceil((time - clock.monotonic()) / clock.rate()));
    const timer = context.after(delay, () => {
      pending = undefined;
      // The clock may have slowed down since the alarm was set.
      if (clock.monotonic() < time) return set(time);
      minDelay = Math.min(2 * minDelay, MAX_POLL_DELAY);
      wake();
    });
    pending = { time, timer };
  }

  return { set, resetBackoff: () => void (minDelay = MIN_TIMER_DELAY) };
}
