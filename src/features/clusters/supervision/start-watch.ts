import type { TrafficExchange } from '../../../history/exchange.js';
import { addIfAbsent } from '../../../support/collections.js';
import type { WireMessage } from '../../simulators/network/wire.js';
import { type MembersPlan, memberTimeoutOf } from '../adapter/api/members.js';
import { planMembers } from '../members/cluster-layout.js';
import type { MemberHost } from '../members/member-host.js';
import { isBlockingRead, protocolNamed } from '../traffic/protocols.js';
import { createBurstCounter, PERIODIC_BURSTS } from './settling/work.js';

/**
 * Decides whether the members that have no `ready` setting have started. A server has started when it listens on a
 * port. A worker, which is a member without ports, has started once it has subscribed to a queue or begun to poll.
 *
 * A member that is still loading looks just like one that will never do any of that. So a member also counts as started
 * once it has done nothing new for a while, and the less it has shown, the longer that wait is. For example, a worker
 * that has subscribed gets 200 ms for further subscriptions, but one that has only connected to its database gets 5 s.
 *
 * Trials restore the stores to their state after the start, which would undo whatever a start writes later. So they need more evidence:
 * - A member that has just made a new kind of write is still starting, even if it listens already.
 * - A wait with a short time limit may be a step of the start, as when a worker gives its peers a second to answer before it declares
 *   its queues. It counts as a subscription only if the worker waits for the same thing again when that time is up.
 */
export interface StartWatch {
  observe(message: WireMessage): void;
  /** `waited` is in ns. `areNodesServing` means that the adapter has already confirmed that the ports for clients work. */
  haveAllStarted(waited: number, areNodesServing: boolean): boolean;
  /** Called when the workload begins. */
  finish(): void;
  wentDown(member: string): void;
  /** Called if a member exits and will start again. */
  forget(member: string): void;
  /** Returns the workers that went down, and have not subscribed or polled again since. */
  listResubscribing(): string[];
}

interface Activity {
  /** The kinds of request that it has sent. */
  labels: Set<string>;
  /** When it first connected, or last sent a new kind of request. */
  changedAt: number;
  polls?: boolean;
  /** The label of its latest wait with a short time limit, and when that is up. Absent once it has repeated such a wait. */
  firstWait?: { label: string; end: number } | undefined;
  hasRepeatedWait?: boolean;
}

/** For how many ns a member must have done nothing new. */
const IDLE_TIME = {
  subscribed: 200e6,
  written: 200e6,
  polling: 1e9,
  connected: 5e9,
  /** Its requests cannot be seen, and waiting is costly. */
  connectedInRealTime: 1e9,
  /** Its peers listen, so it may be a standby. */
  besideListener: 5e9,
  silentInRealTime: 10e9,
};

/** A worker that waits longer than this many ns is waiting for jobs. */
const SHORT_WAIT = 2e9;

/** `savesState` is set if the run has trials. */
export function createStartWatch(
  plan: MembersPlan,
  host: Pick<MemberHost, 'listListening' | 'findNetworkUse' | 'hasProxies'>,
  now: () => number,
  isRealTime: boolean,
  savesState = false,
): StartWatch {
  const members = planMembers(plan);
  const hasGroups = members.length > plan.nodes.length;
  /** Whether some group exports an address for the others, as a database does. */
  const hasServer = members.some(({ group }) => group.exports);
  const seesTraffic = !isRealTime || host.hasProxies;
  /** How long to wait for a member that neither listens nor connects. */
  const silentTime = !seesTraffic ? IDLE_TIME.silentInRealTime : memberTimeoutOf(plan.members);
  const activities = new Map<string, Activity>();
  const activityOf = (member: string, changedAt = now()) =>
    activities.getOrInsertComputed(member, (): Activity => ({ labels: new Set(), changedAt }));
  const countBursts = createBurstCounter(now);
  const subscribers = new Set<string>();
  const resubscribing = new Set<string>();
  /** For each member, the kinds of write that it has sent, and when it last sent a new one. */
  const writes = new Map<string, Activity>();
  let isFinished = false;
  let isFirstCheck = true;

  function hasWorkerStarted(name: string, waited: number): boolean {
    const use = host.findNetworkUse(name);
    if (use === undefined) return true;
    if (!use.hasConnected && !use.hasUdpPort) return waited >= silentTime;
    if (!seesTraffic) {
      // A worker that is already connected at the first check need not be awaited.
      const { changedAt } = activityOf(name, isFirstCheck ? -Infinity : now());
      return now() - changedAt >= IDLE_TIME.connectedInRealTime;
    }
    const { labels, changedAt, polls, firstWait } = activityOf(name);
    const mayGoOn = firstWait !== undefined && now() < firstWait.end + IDLE_TIME.subscribed;
    if (mayGoOn && waited < silentTime) return false;
    // It speaks a protocol of its own with its peers, and may be doing the work that the faults are meant for.
    if (labels.size === 0 && !hasServer) return true;
    const idleTime = now() - changedAt;
    if (subscribers.has(name)) return idleTime >= IDLE_TIME.subscribed;
    return idleTime >= (polls ? IDLE_TIME.polling : IDLE_TIME.connected);
  }

  /** Follows a member's waits with a short time limit. Returns whether this is one, and the member has not repeated any yet. */
  function isFirstWait(member: string, exchange: TrafficExchange): boolean {
    const activity = activityOf(member);
    const limit = timeLimitOf(exchange);
    if (limit > SHORT_WAIT || activity.hasRepeatedWait) return false;
    const { label = exchange.request } = exchange;
    const { firstWait } = activity;
    // A wait that has got something ends early, and is then sent again too.
    activity.hasRepeatedWait = firstWait?.label === label && now() >= firstWait.end - limit / 10;
    activity.firstWait = activity.hasRepeatedWait ? undefined : { label, end: now() + limit };
    return !activity.hasRepeatedWait;
  }

  function noteWrite(member: string, { label, role }: TrafficExchange): void {
    if (role !== 'write' || label === undefined) return;
    const written = writes.getOrInsertComputed(member, (): Activity => ({ labels: new Set(), changedAt: now() }));
    if (addIfAbsent(written.labels, label)) written.changedAt = now();
  }

  const isWriting = (member: string, waited: number) =>
    now() - (writes.get(member)?.changedAt ?? -Infinity) < IDLE_TIME.written && waited < IDLE_TIME.connected;

  return {
    observe({ from, exchange, isReply }) {
      if (isReply || (isFinished && !resubscribing.has(from))) return;
      const isStarting = savesState && !isFinished;
      if (isStarting) noteWrite(from, exchange);
      const subscribes = isSubscription(exchange) && !(isStarting && isFirstWait(from, exchange));
      if (subscribes) {
        subscribers.add(from);
        resubscribing.delete(from);
      }
      // A worker that only polls is back with its first request.
      if (!subscribers.has(from)) resubscribing.delete(from);
      const activity = activityOf(from);
      const { label = exchange.request, role } = exchange;
      activity.polls ||= role !== 'housekeeping' && countBursts(`${from} ${label}`) >= PERIODIC_BURSTS;
      // A busy worker may never run out of new kinds of request, so after its first subscription only further ones count.
      if (addIfAbsent(activity.labels, label) && (subscribes || !subscribers.has(from))) activity.changedAt = now();
    },
    haveAllStarted(waited, areNodesServing) {
      const listening = host.listListening();
      const late = members.filter(({ name, group }) => {
        if (isWriting(name, waited)) return true;
        // A program with a terminal may wait for its input.
        if (group.ready || listening.includes(name) || (group.terminal && !hasServer)) return false;
        if (!hasPorts(group)) return hasGroups && !hasWorkerStarted(name, waited);
        if ((areNodesServing && plan.nodes.includes(name)) || host.findNetworkUse(name)?.hasUdpPort) return false;
        const hasListener = members.some((peer) => peer.group === group && listening.includes(peer.name));
        return waited < (hasListener ? IDLE_TIME.besideListener : silentTime);
      });
      isFirstCheck = false;
      return late.length === 0;
    },
    finish() {
      isFinished = true;
    },
    wentDown(member) {
      // A real worker may take seconds to load, so one that only polls is awaited too.
      const isWorker = members.some(({ name, group }) => name === member && !hasPorts(group));
      if (subscribers.has(member) || (isRealTime && isWorker && activities.get(member)?.labels.size))
        resubscribing.add(member);
    },
    forget(member) {
      if (isFinished) return;
      activities.delete(member);
      subscribers.delete(member);
    },
    listResubscribing: () => [...resubscribing],
  };
}

function hasPorts({ ports }: { ports?: object | undefined }): boolean {
  return Object.keys(ports ?? {}).length > 0;
}

/** Returns for how many ns a blocking read waits, if its last word says that in seconds, as in `BRPOP jobs 1`. */
function timeLimitOf(exchange: TrafficExchange): number {
  const seconds = isBlockingRead(exchange) && /^B.* ([\d.]+)$/.exec(exchange.request)?.[1];
  return Number(seconds) * 1e9 || Infinity;
}

function isSubscription(exchange: TrafficExchange): boolean {
  return isBlockingRead(exchange) || protocolNamed(exchange.protocol).subscription?.test(exchange.request) === true;
}
