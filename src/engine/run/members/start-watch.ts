import type { WireMessage } from '../../../history/traffic/conversation.js';
import type { TrafficExchange } from '../../../history/traffic/exchange.js';
import { isBlockingRead, protocolNamed } from '../../../history/traffic/protocols.js';
import type { MemberHost } from '../../../runtime/hosts/member-host.js';
import { type MembersPlan, memberTimeoutOf } from '../../../runtime/members/api/members.js';
import { planMembers } from '../../../runtime/members/cluster-layout.js';
import { addIfAbsent, getOrCreate } from '../../../support/collections.js';
import { createBurstCounter, PERIODIC_BURSTS } from './settling/work.js';

/**
 * Decides whether the members without `ready` have started. One with ports has when it listens. A worker, which has none, has
 * when it has subscribed or polls. A member that sleeps looks like one that will never do any of that, so each also counts as
 * started once it has done nothing new for a while. The less it has shown, the longer that is.
 */
export interface StartWatch {
  observe(message: WireMessage): void;
  /** `waited` is in ns. `areNodesServing` means that the adapter has vouched for the ports that clients use. */
  haveAllStarted(waited: number, areNodesServing: boolean): boolean;
  /** Called when the workload begins. */
  finish(): void;
  wentDown(member: string): void;
  /** Called if a member exits and will start again. */
  forget(member: string): void;
  /** Returns the members that had subscribed at their first start, and have not done so since they went down. */
  listResubscribing(): string[];
}

interface Activity {
  /** The kinds of request that it has sent. */
  labels: Set<string>;
  /** When it first connected, or last sent a new kind of request. */
  changedAt: number;
  polls?: boolean;
}

/** For how many ns a member must have done nothing new. */
const IDLE_TIME = {
  subscribed: 200e6,
  polling: 1e9,
  connected: 5e9,
  /** Its requests cannot be seen, and waiting is costly. */
  connectedInRealTime: 1e9,
  /** Its peers listen, so it may be a standby. */
  besideListener: 5e9,
  silentInRealTime: 10e9,
};

export function createStartWatch(
  plan: MembersPlan,
  host: Pick<MemberHost, 'listListening' | 'findNetworkUse' | 'hasProxies'>,
  now: () => number,
  isRealTime: boolean,
): StartWatch {
  const members = planMembers(plan);
  const hasGroups = members.length > plan.nodes.length;
  const hasServer = members.some(({ group }) => group.exports);
  const seesTraffic = !isRealTime || host.hasProxies;
  const silentTime = !seesTraffic ? IDLE_TIME.silentInRealTime : memberTimeoutOf(plan.members);
  const activities = new Map<string, Activity>();
  const activityOf = (member: string, changedAt = now()) =>
    getOrCreate(activities, member, (): Activity => ({ labels: new Set(), changedAt }));
  const countBursts = createBurstCounter(now);
  const subscribers = new Set<string>();
  const resubscribing = new Set<string>();
  let isFinished = false;
  let isFirstLook = true;

  function hasWorkerStarted(name: string, waited: number): boolean {
    const use = host.findNetworkUse(name);
    if (use === undefined) return true;
    if (!use.hasConnected && !use.hasUdpPort) return waited >= silentTime;
    if (!seesTraffic)
      return now() - activityOf(name, isFirstLook ? -Infinity : now()).changedAt >= IDLE_TIME.connectedInRealTime;
    const { labels, changedAt, polls } = activityOf(name);
    // It speaks a protocol of its own with its peers, and may be doing the work that the faults are meant for.
    if (labels.size === 0 && !hasServer) return true;
    return now() - changedAt >= IDLE_TIME[subscribers.has(name) ? 'subscribed' : polls ? 'polling' : 'connected'];
  }

  return {
    observe({ from, exchange, isReply }) {
      if (isReply || (isFinished && !resubscribing.has(from))) return;
      const subscribes = isSubscription(exchange);
      if (subscribes) {
        subscribers.add(from);
        resubscribing.delete(from);
      }
      if (!subscribers.has(from)) resubscribing.delete(from);
      const activity = activityOf(from);
      const { label = exchange.request, role } = exchange;
      activity.polls ||= role !== 'housekeeping' && countBursts(`${from} ${label}`) >= PERIODIC_BURSTS;
      // A worker that is at work may never run out of new requests.
      if (addIfAbsent(activity.labels, label) && (subscribes || !subscribers.has(from))) activity.changedAt = now();
    },
    haveAllStarted(waited, areNodesServing) {
      const listening = host.listListening();
      const late = members.filter(({ name, group }) => {
        // A program with a terminal may wait for its input.
        if (group.ready || listening.includes(name) || (group.terminal && !hasServer)) return false;
        if (Object.keys(group.ports ?? {}).length === 0) return hasGroups && !hasWorkerStarted(name, waited);
        if ((areNodesServing && plan.nodes.includes(name)) || host.findNetworkUse(name)?.hasUdpPort) return false;
        const hasListener = members.some((peer) => peer.group === group && listening.includes(peer.name));
        return waited < (hasListener ? IDLE_TIME.besideListener : silentTime);
      });
      isFirstLook = false;
      return late.length === 0;
    },
    finish() {
      isFinished = true;
    },
    wentDown(member) {
      // A real worker may take seconds to load, so one that only polls is awaited too.
      const isWorker = members.some(
        ({ name, group }) => name === member && Object.keys(group.ports ?? {}).length === 0,
      );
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

function isSubscription(exchange: TrafficExchange): boolean {
  return isBlockingRead(exchange) || protocolNamed(exchange.protocol).subscription?.test(exchange.request) === true;
}
