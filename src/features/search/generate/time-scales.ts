import { DEFAULT_PATIENCE } from '../../../scenario/scenario.js';
import type { Draws } from './draws.js';
import type { SystemProfile } from './profile.js';

/**
 * Virtual time is free only while nodes sleep. Heartbeats and polls cost steps, so a long wait gets a budget of them. This
 * many take about half a second with a user's nodes.
 */
const IDLE_STEP_BUDGET = 12_000;

/** About how many operations start during one outage. */
const USUAL_BACKLOG = 40;

/** Returns how long the nodes can run within the budget while they retry a backlog of operations, in ms. */
export function affordableMs(
  { idleStepsPerSecond, retryStepsPerSecond }: SystemProfile,
  backlog = USUAL_BACKLOG,
): number {
  return (1000 * IDLE_STEP_BUDGET) / Math.max(idleStepsPerSecond + backlog * retryStepsPerSecond, 0.1);
}

export const LONG_OUTAGE_MS = { min: 20_000, max: 300_000 };

/** A node that compares clocks sets no timer for its timeout, so some seeds guess one of up to this many ms. */
export const LONGEST_HIDDEN_TIMEOUT_MS = 60_000;
const BLIND_SHARE = 0.08;
/** The share of the seeds that take a timer for their scale. Nodes that fail over have shown which scale matters most. */
const TIMER_SHARES = { withFailover: 0.08, otherwise: 0.7 };

/** Draws the unit of a run's fault durations, in ms: the measured reaction time, a longer timer of the nodes, or a guess. */
export function drawTimeScale(draw: Draws, profile: SystemProfile): number {
  const { scaleMs, timersMs, failoverMessages, shape } = profile;
  if (shape.scaleFactors !== undefined) return scaleMs * draw.pick(shape.scaleFactors);
  const longest = affordableMs(profile) / shape.storm.min;
  if (draw.chance(BLIND_SHARE)) {
    const limit = Math.min(longest, Math.max(LONGEST_HIDDEN_TIMEOUT_MS, 30 * scaleMs));
    return draw.magnitude(scaleMs / 4, Math.max(scaleMs, limit));
  }
  const timers = timersMs.filter((ms) => ms > scaleMs && ms <= longest);
  const share = failoverMessages.length > 0 ? TIMER_SHARES.withFailover : TIMER_SHARES.otherwise;
  // A short wait is often only what was left of a longer timer.
  return timers.length > 0 && draw.chance(share) ? draw.sample(timers, 1, (ms) => ms)[0]! : scaleMs;
}

/** Draws how long faults go on, in ms. */
export function drawStormLength(draw: Draws, scale: number, profile: SystemProfile): number {
  const { min, choices, maxMs = affordableMs(profile, 0) } = profile.shape.storm;
  return Math.max(scale * min, choices === undefined ? 0 : Math.min(scale * draw.pick(choices), maxMs));
}

/**
 * Returns `limits.patience` for a run of this length, in ms. It allows for many elections in a row, and for a node that has
 * doubled the pause between its retries throughout the run.
 */
export function choosePatience({ scaleMs, timersMs, warmUpMs = 0, shape }: SystemProfile, durationMs: number): number {
  if (shape.patienceMs !== undefined) return Math.max(shape.patienceMs, 10 * scaleMs);
  const longest = Math.max(
    DEFAULT_PATIENCE / 1e6,
    40 * scaleMs,
    10 * Math.max(...timersMs),
    2 * durationMs,
    3 * warmUpMs,
  );
  return 1000 * Math.ceil(longest / 1000);
}
