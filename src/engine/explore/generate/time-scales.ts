import { DEFAULT_PATIENCE } from '../../scenario/scenario.js';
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

/** How long faults go on, in multiples of the time scale. */
const LENGTHS = [12, 18, 24];
const MIN_LENGTH = 8;
const MIN_MEMBERS_LENGTH = 5;
/** Simulated servers take CPU time even to start and to recover, so a run should have as many faults as fit into this many ms. */
const SIMULATED_SERVERS_LENGTH_MS = 12_000;
const MEMBERS_PATIENCE_MS = 30_000;
/** The reaction time of servers is known only roughly, so outages must be both shorter and longer than it. */
const MEMBERS_FACTORS = [0.5, 1, 1, 1.5];
/** A node that compares clocks sets no timer for its timeout, so some seeds guess one of up to this many ms. */
export const LONGEST_HIDDEN_TIMEOUT_MS = 60_000;
const BLIND_SHARE = 0.08;
/** The share of the seeds that take a timer for their scale. Nodes that fail over have shown which scale matters most. */
const TIMER_SHARES = { withFailover: 0.08, otherwise: 0.7 };

/** Draws the unit of a run's fault durations, in ms: the measured reaction time, a longer timer of the nodes, or a guess. */
export function drawTimeScale(draw: Draws, profile: SystemProfile): number {
  const { scaleMs, timersMs, failoverMessages } = profile;
  if (profile.members !== undefined) return scaleMs * draw.pick(MEMBERS_FACTORS);
  const longest = affordableMs(profile) / MIN_LENGTH;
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
  if (profile.members === 'real') return scale * MIN_MEMBERS_LENGTH;
  if (profile.members === 'simulated')
    return Math.max(scale * MIN_MEMBERS_LENGTH, Math.min(scale * draw.pick(LENGTHS), SIMULATED_SERVERS_LENGTH_MS));
  return Math.max(scale * MIN_LENGTH, Math.min(scale * draw.pick(LENGTHS), affordableMs(profile, 0)));
}

/**
 * Returns `limits.patience` for a run of this length, in ms. It allows for many elections in a row, and for a node that has
 * doubled the pause between its retries throughout the run.
 */
export function choosePatience({ scaleMs, timersMs, members }: SystemProfile, durationMs: number): number {
  // The faults of real servers end only when they have recovered.
  if (members !== undefined) return Math.max(MEMBERS_PATIENCE_MS, 10 * scaleMs);
  const longest = Math.max(DEFAULT_PATIENCE / 1e6, 40 * scaleMs, 10 * Math.max(...timersMs), 2 * durationMs);
  return 1000 * Math.ceil(longest / 1000);
}
