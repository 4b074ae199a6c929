import type { History } from '../../src/history/history.js';
import type { MutualExclusionSpec } from '../../src/history/lock-spec.js';
import { parseDuration } from '../../src/support/parse-duration.js';
import { oncePerHistory } from '../base/once-per-history.js';
import { rowsOfKind } from '../evidence/events/event-index.js';
import { nodeAt, runMilestonesOf } from '../evidence/events/incarnations.js';
import { faultInstancesOf } from '../evidence/faults/fault-impact.js';
import { memberEvidenceOf } from '../evidence/members/member-order.js';
import type { Crowd } from './capacity.js';
import type { CriticalSection } from './sections.js';

/** When a lease ends, and whether its holder was still inside at some moment. All times are in ns. */

/** One node's hold on a lock, from its first `enter` through its renewals. */
export interface Lease extends CriticalSection {
  entered: number;
  /** The latest `enter` so far. */
  renewed: number;
  /** The first `enter` of another node after `renewed` that leaves no room for this lease. */
  replaced?: number;
  /** The `enter` with which the node began its next lease, if it had not left this one. */
  abandoned?: number;
}

/** A node that resumes first handles the messages that have piled up, and may sync its disk. */
const WAKE_UP_TIME = 50e6;
/** In real time, a node's event may be recorded this much later than it was reported. */
const MAX_RECORDING_DELAY = 100e6;
/** Without faults, a member learns of its lease this soon after it was granted. */
const MAX_GRANT_DELAY = 100e6;

/** Returns how long a lease lasts after the event `enter`. It runs out sooner on a clock that is fast. */
export function durationAfter(history: History, { lease }: MutualExclusionSpec, enter: number): number {
  const duration = parseDuration(lease) ?? Infinity;
  const { participant } = history.processes[history.process[enter]];
  const drifts = (skewsOf(history).get(participant) ?? [])
    .filter(({ begin, end }) => end > enter && history.time[begin] < history.time[enter] + duration)
    .map(({ options }) => Number(Object(options.skew).drift ?? 0));
  return duration / (1 + Math.max(0, ...drifts));
}

/** Whether a lease had run out by the event `row`, whatever its holder's clock showed and however late the event was recorded. */
export function hadCertainlyExpired(history: History, { node, renewed }: Lease, row: number): boolean {
  const { time, header } = history;
  if (skewsOf(history).has(node)) return false;
  const earliest =
    memberEvidenceOf(history)?.events.get(row)?.notBefore ??
    time[row] - (header.host === 'nats' ? MAX_RECORDING_DELAY : 0);
  return earliest > time[renewed] + (parseDuration(header.spec.mutualExclusion!.lease) ?? Infinity);
}

const skewsOf = oncePerHistory((history) =>
  Map.groupBy(
    faultInstancesOf(history).filter(({ kind }) => kind === 'skew'),
    ({ options }) => String(options.nodes),
  ),
);

/** For each node: the times at which it could not run. */
const pausesOf = oncePerHistory((history) => {
  const { time } = history;
  const paused = faultInstancesOf(history)
    .filter(({ kind }) => kind === 'pause')
    .flatMap(({ options, begin, end }) =>
      [options.nodes].flat().map((node) => ({ node, from: time[begin], until: time[end] ?? Infinity })),
    );
  const stalled = [...rowsOfKind(history, 'run', 'stall'), ...rowsOfKind(history, 'run', 'member-stall')].map((row) => {
    const { member, length } = history.body(row);
    return { node: member ?? nodeAt(history, row), from: time[row], until: time[row] + Number(length) };
  });
  return Map.groupBy([...paused, ...stalled], ({ node }) => node);
});

export function isPausedAt(history: History, node: string, row: number): boolean {
  const now = history.time[row];
  return (pausesOf(history).get(node) ?? []).some(({ from, until }) => from <= now && now < until);
}

/**
 * A lease in which another node entered, as it was then.
 *
 * An overlap in recorded time need not be a bug. Suppose that a lease lasts 1 s, and is granted to n1 at 0 s. The grant is delayed,
 * so n1 enters at 0.4 s, and its `expiry` is 1.4 s. The grantor counts from 0 s, and may let n2 enter at 1.1 s. The functions below
 * decide whether such a delay, a pause of the holder, or late recording can explain an overlap.
 */
export interface LeaseOverlap {
  first: Lease;
  second: Lease;
  /** The latest `enter` of `first` at that moment, and the time at which that runs out. */
  renewed: number;
  expiry: number;
  crowd?: Crowd;
}

/** Returns the time at which a lease ends, or Infinity. */
export function endOf(history: History, { left, abandoned, process }: Lease, expiry: number): number {
  const ends = [left, abandoned, runMilestonesOf(history).ended[process]];
  return Math.min(expiry, ...ends.map((row = -1) => history.time[row] ?? Infinity));
}

/**
 * Whether the holder could not run when the next one entered, and its section ended before it could do more than wake up. It
 * then had no chance to leave in time. A lease with a duration must also have been old enough to expire.
 */
export function wasPausedPastLease(history: History, overlap: LeaseOverlap): boolean {
  const { first, second, expiry } = overlap;
  const now = history.time[second.entered];
  const grace = WAKE_UP_TIME + (history.header.host === 'nats' ? MAX_RECORDING_DELAY : 0);
  const pauses = (pausesOf(history).get(first.node) ?? []).toSorted((a, b) => a.from - b.from);
  // One pause may follow another before the node has woken up.
  const awake = pauses.reduce((at, { from, until }) => (from <= at ? Math.max(at, until + grace) : at), now);
  if (awake === now || Math.min(endOf(history, first, expiry), history.time.at(-1)!) > awake) return false;
  return expiry === Infinity || mayHaveEndedAtGrantor(history, overlap);
}

/** Whether the lease had run out when the next holder entered, if it is counted from its grant and not from `enter`. */
export function mayHaveEndedAtGrantor(history: History, { second, renewed, expiry }: LeaseOverlap): boolean {
  return mayHaveBegunBy(history, renewed, history.time[second.entered] - (expiry - history.time[renewed]));
}

/**
 * A lease begins before its holder learns of it, but not before the holder's request or the grant was sent. A history
 * lacks those messages of a member, so they are taken to be prompt unless a fault may have delayed them.
 */
function mayHaveBegunBy(history: History, enter: number, deadline: number): boolean {
  const { process, processes, participants, kind, ref, time, to, header } = history;
  const [send, deliver] = ['send', 'deliver'].map((k) => history.kindOf('relay', k));
  if (memberEvidenceOf(history) !== undefined)
    return (
      time[enter] - deadline <= MAX_GRANT_DELAY ||
      faultInstancesOf(history).some(({ begin, end }) => begin < enter && !(time[end] < deadline))
    );
  if (deadline < 0) return false;
  // Walk back from `enter` to the deadline. The holder's last message from a non-client is taken for the grant, and any that it
  // sent to one for the request. The lease certainly began after the deadline only if both were sent after it.
  let hasRequest = false;
  let hasGrant = false;
  for (let row = enter - 1; row >= 0 && time[row] > deadline; row--) {
    if (process[row] !== process[enter]) continue;
    if (kind[row] === send) hasRequest ||= !header.clients.includes(participants[to[row]]);
    else if (kind[row] === deliver && !hasGrant && processes[process[ref[row]]]?.role !== 'client') {
      if (time[ref[row]] <= deadline) return true;
      hasGrant = true;
    }
    if (hasRequest && hasGrant) return false;
  }
  return true;
}

/** Explains why the holder's lease may have ended in time, although the recorded times show an overlap. */
export function whyTimesAreUncertain(history: History, overlap: LeaseOverlap): string | undefined {
  const { first, second, renewed, expiry } = overlap;
  const { time, header } = history;
  const now = time[second.entered];
  const why = `${second.node} entered so close to the end of ${first.node}'s lease that the recorded times cannot order them (event ${second.entered})${header.host === 'sim' ? '' : '. Run with --sim'}`;
  const reported = memberEvidenceOf(history)?.events.get(renewed);
  if (reported !== undefined) return expiry - (time[renewed] - reported.notBefore) <= now ? why : undefined;
  if (header.host !== 'nats' || endOf(history, first, expiry) - now > MAX_RECORDING_DELAY) return undefined;
  // A handover by messages is recorded in order, and a lease that has just begun cannot have run out.
  return now - time[renewed] >= Math.min(MAX_RECORDING_DELAY, (expiry - time[renewed]) / 2) ? why : undefined;
}
