/**
 * Silence does not show that a node has finished, because it may sleep. The simulator sees that, and sleeping costs nothing there. So a
 * run waits for the nodes' timers before it gives up on them. Nodes that keep ticking cost steps, and get a budget of those.
 */

import type { Host } from '../../hosts/host.js';

/** A program shows only its earliest timer, which may hide one of up to a minute. In ns. */
const MIN_WAIT = 70e9;
const MAX_WAIT = 3 * 3600e9;
/** Gossip may need several rounds. */
const PERIODS = 4;
/** About a second of real time with a user's nodes. */
const MAX_STEPS = 40_000;

/** Returns a function that says whether a timer may still change the nodes, after they have stood still for so many ns. */
export function createTimerWait({ listTimers, countSteps }: Host): (standstill: number) => boolean {
  if (listTimers === undefined || countSteps === undefined) return () => false;
  const lastStep = countSteps() + MAX_STEPS;
  let longest = 0;
  return (standstill) => {
    const delays = listTimers().map(({ delay }) => delay);
    longest = Math.max(longest, ...delays.filter((delay) => delay < MAX_WAIT));
    const wait = Math.min(MAX_WAIT, Math.max(MIN_WAIT, PERIODS * longest));
    return delays.length > 0 && standstill < wait && countSteps() < lastStep;
  };
}

/** Returns when the next timer is due that is longer than `quiet`, unless that is more than MIN_WAIT after `since`. */
export function findLongTimer({ listTimers }: Host, quiet: number, since: number): number | undefined {
  const times = (listTimers?.() ?? []).flatMap(({ due, delay }) =>
    delay > quiet && due <= since + MIN_WAIT ? due : [],
  );
  return times.length === 0 ? undefined : Math.min(...times);
}
