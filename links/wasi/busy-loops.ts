import type { Steps } from './steps.js';

/**
 * Computing takes no virtual time, so a loop that polls for something would stop time and never see it happen. After
 * enough polls in one step, the loop must sleep.
 */
export interface BusyLoopDetector {
  /** Counts a call that a loop may poll with. Returns for how many ns the caller must sleep, usually 0. */
  poll(weight: number): number;
  /** Whether the module has polled through one sleep after another, for longer than any wait should take. */
  isEndless(): boolean;
}

const MAX_POLLS_PER_STEP = 20_000;
/** A sleep lasts this share of the time that the loop has already taken, which bounds how late it notices a change. */
const SLEEP_SHARE = 0.2;
const MIN_SLEEP = 1e6;
const MAX_SLEEP = 100e6;
const ENDLESS_AFTER = 2e9;

export function createBusyLoopDetector(steps: Pick<Steps, 'now' | 'count'>): BusyLoopDetector {
  let step = 0;
  let polls = 0;
  /** When the current loop first slept, and when its latest sleep ends. */
  let loopStart = 0;
  let sleepEnd = -Infinity;
  return {
    poll(weight) {
      if (step !== steps.count) [step, polls] = [steps.count, 0];
      polls += weight;
      if (polls <= MAX_POLLS_PER_STEP) return 0;
      const { now } = steps;
      // Loops in several goroutines share one sleep, so that they count as one.
      if (now >= sleepEnd) {
        if (now > sleepEnd + MIN_SLEEP) loopStart = now;
        sleepEnd = now + Math.min(MAX_SLEEP, Math.max(MIN_SLEEP, Math.ceil((now - loopStart) * SLEEP_SHARE)));
      }
      return sleepEnd - now;
    },
    isEndless: () => sleepEnd - loopStart > ENDLESS_AFTER,
  };
}
