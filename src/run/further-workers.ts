/**
 * A new worker spends seconds on loading and optimizing code that the first one has ready, so a short suite ends no sooner with two.
 * The work that is left is estimated from the latest runs, in CPU time, so that a busy machine does not inflate it.
 */

import { setTimeout } from 'node:timers/promises';
import { createCpuBudget } from '../support/processes/hang-detector.js';

/** Further workers pay if the remaining runs would take one worker longer than this. */
const BREAK_EVEN_MS = 10_000;
/** More runs than this need no measurement. */
const MAX_SHORT_RUNS = 500;
/** A worker's first runs include its start, so they predict nothing, unless they take longer than any start. */
const WARM_UP = { runs: 2, maxMs: 5000 };
const MEASURED_MS = 1500;
const POLL_MS = 50;
/** A program may wait, or compute outside our processes, so a measurement ends after this many times as much real time. */
const MAX_SLOWDOWN = 4;

interface SlotOptions {
  jobs: number;
  /** The number of workers that have started already. */
  ready: number;
  /** How many runs have not begun. Without it, all slots start at once. */
  countRunsLeft: (() => number) | undefined;
}

/** Calls `runSlot`, which keeps one worker busy until no run is left, up to `jobs` times. */
export async function runSlots(
  runSlot: () => Promise<void>,
  { jobs, ready, countRunsLeft }: SlotOptions,
): Promise<void> {
  const start = (count: number) => Promise.all(Array.from({ length: count }, runSlot));
  const first = Math.max(1, ready);
  if (countRunsLeft === undefined || first >= jobs) return void (await start(jobs));
  const ended = new AbortController();
  const startFurther = async (): Promise<void> => {
    await waitUntilWorkersPay(countRunsLeft, ended.signal);
    if (!ended.signal.aborted) await start(jobs - first);
  };
  await Promise.all([start(first).finally(() => ended.abort()), startFurther()]);
}

/** Resolves once further workers would pay, or when `signal` is aborted. */
export async function waitUntilWorkersPay(
  countRunsLeft: () => number,
  signal: AbortSignal,
  createBudget: (limitMs: number) => () => boolean = createCpuBudget,
): Promise<void> {
  /** Returns how many runs begin until `limitMs` of CPU time are spent, or until there are enough. */
  async function countRunsWithin(limitMs: number, enough = Infinity): Promise<number> {
    const before = countRunsLeft();
    const isSpent = createBudget(limitMs);
    let polls = (MAX_SLOWDOWN * limitMs) / POLL_MS;
    while (!signal.aborted && polls-- > 0 && before - countRunsLeft() < enough && !isSpent())
      await setTimeout(POLL_MS, undefined, { signal }).catch(() => {});
    return before - countRunsLeft();
  }

  if (countRunsLeft() > MAX_SHORT_RUNS) return;
  if ((await countRunsWithin(WARM_UP.maxMs, WARM_UP.runs)) < WARM_UP.runs) return;
  // A run may outlast several measurements, and the remaining ones may be as long.
  let spentMs = 0;
  while (!signal.aborted) {
    const runs = await countRunsWithin(MEASURED_MS);
    spentMs += MEASURED_MS;
    if (countRunsLeft() * spentMs > BREAK_EVEN_MS * Math.max(1, runs)) return;
    if (runs > 0) spentMs = 0;
  }
}
