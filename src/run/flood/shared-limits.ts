import { type Allowance, createAllowance } from './allowance.js';
import { createTrafficTally, type TrafficTally } from './traffic-tally.js';

export interface SharedLimitOptions {
  nodes: readonly string[];
  accountCount: number;
  /** `limits.traffic`. */
  factor: number;
  now(): number;
  /** Returns whether a fault, a long delay or a node that is down may cause retransmissions. */
  isDisturbed(): boolean;
  /** Returns how long the slowest message in flight still needs, in ns. */
  delay(): number;
  /** These return how many messages are on the network, and how many have arrived at a node that has yet to read them. */
  countInFlight(): number;
  countUnread(node: string): number;
  /** Called at most once, with who sent what. */
  onExceeded(traffic: string): void;
}

/**
 * `messages` are those between nodes, and `services` those to a service of Maelstrom. `foreground` messages keep a system from
 * settling, so they are no heartbeats, and time adds little to their allowance. They also count as `messages`.
 * `backlog` counts the growth in the number of messages that wait to be read.
 */
type TrafficKind = 'messages' | 'foreground' | 'backlog' | 'services' | 'events';

/** Amounts are in publications. */
interface TrafficLimit {
  noun: string;
  capacity: number;
  perSecond: number;
  perRequest: number;
}

function listLimits(nodeCount: number, accountCount: number): Record<TrafficKind, TrafficLimit> {
  const channels = nodeCount * (nodeCount - 1);
  const perSecond = Math.max(10_000, 2500 * channels);
  const perRequest = 100 + 4 * nodeCount ** 2;
  // A node may transfer or restore its state one account at a time.
  const state = accountCount * nodeCount;
  return {
    messages: { noun: 'message', capacity: 100_000 + state, perSecond, perRequest },
    foreground: {
      noun: 'message',
      capacity: 10_000 + 100 * channels + state,
      perSecond: 200 * Math.max(channels, 5),
      perRequest,
    },
    // A busy harness may find the full pipe of every node at once. The rounds of one request follow each other, and do not add up.
    backlog: {
      noun: 'message',
      capacity: 30_000 + 2000 * nodeCount + state,
      perSecond: 0,
      perRequest: 100 + nodeCount ** 2,
    },
    // Each request may poll a service without a pause.
    services: { noun: 'message', capacity: 50_000, perSecond: 25_000 * nodeCount, perRequest },
    // Time pays only for a node's own timers, or a slow machine would never read a flood fast enough. Messages pay for the rest.
    events: {
      noun: 'local event',
      capacity: 150_000 + 2 * state,
      perSecond: 5000 * nodeCount,
      perRequest: 1000 + perRequest,
    },
  };
}

const EVENTS_PER_MESSAGE = 10;

/** A larger publication counts as several. The size grows with the requests, because a message may carry the whole state. */
const UNIT_BYTES = 400;
const UNIT_BYTES_PER_REQUEST_BYTE = 1 / 8;

/** Messages per second, request and peer. These allow a retransmission and its reply every 10 ms, and every millisecond. */
const RETRANSMISSIONS_IN_FAULT = 200;
const RETRANSMISSIONS_IN_FLIGHT = 2000;

/** What each message that was sent during a fault may cause afterwards. */
const CAUSED_BY_LATE_MESSAGE = 3;

/** Looking at the faults is too slow to do for every message. In ns. */
const UPDATE_INTERVAL = 1e6;

/** The backlog is measured once in this many messages. */
const BACKLOG_INTERVAL = 256;

interface Meter extends TrafficLimit {
  allowance: Allowance;
  /** Only present while the allowance is low, so that ordinary traffic is not named. */
  tally?: TrafficTally | undefined;
}

/** The allowances that the nodes of a run share. See flood-limit.ts. */
export function createSharedLimits({ nodes, accountCount, factor, now, ...run }: SharedLimitOptions) {
  const limits = Object.entries(listLimits(nodes.length, accountCount));
  const meters = Object.fromEntries(
    limits.map(([kind, limit]): [string, Meter] => [
      kind,
      { ...limit, allowance: createAllowance(limit.capacity, factor) },
    ]),
  );
  const all = Object.values(meters);
  const peers = nodes.length - 1;
  let requests = 0;
  let unitBytes = UNIT_BYTES;
  let updatedAt = 0;
  let isDisturbed = false;
  /** The messages that were sent during a fault, and have not raised the allowances yet. */
  let deferred = 0;
  let hasFlooded = false;
  let backlog = 0;
  let sent = 0;

  function grantDeferred(): void {
    for (const { allowance } of all) allowance.grant(CAUSED_BY_LATE_MESSAGE * deferred);
    deferred = 0;
  }

  function update(time: number): void {
    const seconds = (time - updatedAt) / 1e9;
    updatedAt = time;
    isDisturbed = run.isDisturbed();
    const retransmissions = isDisturbed ? RETRANSMISSIONS_IN_FAULT * peers * requests : 0;
    for (const { allowance, perSecond } of all) allowance.refill(seconds * (perSecond + retransmissions));
    if (!isDisturbed) grantDeferred();
  }

  /** Leaves out what heartbeats may have in flight on a slow network, and the slowest reader, which may simply hang. */
  function measureBacklog(): number {
    const unread = nodes.map(run.countUnread);
    const heartbeats = (meters.messages.perSecond * run.delay()) / 1e9;
    return Math.max(0, run.countInFlight() - heartbeats) + unread.reduce((a, b) => a + b) - Math.max(...unread);
  }

  /** Returns by how much the backlog has grown without a fault. A backlog that shrinks refills its allowance. */
  function takeBacklogGrowth(): number {
    if (++sent % BACKLOG_INTERVAL !== 0) return 0;
    const before = backlog;
    backlog = measureBacklog();
    meters.backlog.allowance.refill(Math.max(0, before - backlog));
    return isDisturbed ? 0 : Math.max(0, backlog - before);
  }

  return {
    grantDeferred,
    countRequest(bytes: number): void {
      requests++;
      unitBytes += bytes * UNIT_BYTES_PER_REQUEST_BYTE;
      const roundTrip = isDisturbed ? 0 : (2 * run.delay()) / 1e9;
      const retransmissions = RETRANSMISSIONS_IN_FLIGHT * peers * roundTrip;
      for (const { allowance, perRequest } of all) allowance.grant(perRequest + retransmissions);
    },
    /** `type` is that of a message, or the kind of an event. */
    charge(kind: TrafficKind, node: string, type: string, bytes: number): void {
      const time = now();
      if (time - updatedAt >= UPDATE_INTERVAL) update(time);
      if (hasFlooded || (isDisturbed && kind === 'foreground')) return;
      const meter = meters[kind];
      const amount = kind === 'backlog' ? takeBacklogGrowth() : Math.max(1, bytes / unitBytes);
      if (isDisturbed && kind === 'messages') deferred += amount;
      if (kind === 'messages') meters.events.allowance.refill(EVENTS_PER_MESSAGE);
      hasFlooded = !meter.allowance.spend(amount);
      meter.tally = meter.allowance.isLow() ? (meter.tally ?? createTrafficTally(now)) : undefined;
      meter.tally?.add(node, type, bytes);
      if (hasFlooded) run.onExceeded(meter.tally!.describe(meter.noun));
    },
  };
}
