import { findFirstIndex } from '../../support/numbers.js';
import type { Timer } from '../node-api/program.js';

/** A real-time clock and scheduler. Actions run in time order, and in call order for equal times. */
export interface RealTimeScheduler {
  /** Returns the time since the scheduler was created, in ns. */
  now(): number;
  schedule(time: number, action: () => void): Timer;
  /** Cancels all scheduled actions. */
  clear(): void;
}

interface Entry {
  time: number;
  action: () => void;
}

/** Node.js does not order timers that have different delays, so a single timer drives a sorted list. */
export function createRealTimeScheduler(): RealTimeScheduler {
  const origin = performance.now();
  /** Sorted in reverse execution order: the next action to run is last. */
  const entries: Entry[] = [];
  let timer: NodeJS.Timeout | undefined;
  let timerAt = Number.POSITIVE_INFINITY;

  const now = () => Math.round((performance.now() - origin) * 1e6);

  function resetTimer(): void {
    const next = entries.length === 0 ? Number.POSITIVE_INFINITY : entries[entries.length - 1]!.time;
    // A timer that fires too early is set again then. One that is not needed must not keep the process alive.
    if (next === timerAt || (next > timerAt && entries.length > 0)) return;
    clearTimeout(timer);
    timerAt = next;
    if (next < Number.POSITIVE_INFINITY) timer = setTimeout(runDue, Math.max(0, Math.ceil((next - now()) / 1e6)));
  }

  function runDue(): void {
    timerAt = Number.POSITIVE_INFINITY;
    const due = now();
    try {
      while (entries.length > 0 && entries[entries.length - 1]!.time <= due) entries.pop()!.action();
    } finally {
      resetTimer();
    }
  }

  return {
    now,
    schedule(time, action) {
      const entry = { time, action };
      const index = findFirstIndex(entries.length, (i) => entries[i]!.time <= time);
      entries.splice(index, 0, entry);
      resetTimer();
      return {
        cancel() {
          const index = entries.indexOf(entry);
          if (index >= 0) entries.splice(index, 1);
        },
      };
    },
    clear() {
      entries.length = 0;
      resetTimer();
    },
  };
}
