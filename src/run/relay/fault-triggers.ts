import type { DiskCall } from '../../hosts/node-api/machine-faults.js';
import type { Timer } from '../../hosts/node-api/program.js';
import type { TriggerParticipants } from '../../system/faults/dynamic-targets.js';
import {
  type Episode,
  type FaultCondition,
  isTrafficPattern,
  type MessageInfo,
  matchesEvent,
  type TrafficPattern,
} from '../../system/faults/fault.js';
import type { FaultDecider, KeyedFault } from './fault-decisions.js';
import { createPrintTriggers } from './print-triggers.js';
import { createTriggerIndex, mergeFaults, TOPICS, type TriggerTopic } from './trigger-index.js';

/** What nodes do that can trigger a fault, besides sending messages and reporting events. */
export interface TriggerSources {
  onDelivery(message: MessageInfo, incarnation: number, delivery: number): void;
  /** A decoded request has reached the socket of its receiver. */
  onArrival(message: MessageInfo): void;
  /** The reply to this decoded request begins. Returns the faults that it has triggered. */
  onReply(request: MessageInfo): KeyedFault[];
  /** `handling` is the delivery that caused the call, if any. Calls before the workload count only for `startup`. */
  onDiskCall(node: string, call: DiskCall, incarnation?: number, handling?: number): void;
  /** `text` may begin or end within a line. */
  onPrint(node: string, incarnation: number, text: string): void;
  onStall(node: string): void;
}

/** Counts the matches of each fault's `when`, and begins the fault when its trigger fires. */
export interface FaultTriggers extends TriggerSources {
  /** Marks the start of the workload or of an episode, from which `since` counts. */
  start(episode: Episode): void;
  /** Marks the end of an episode or of all faults, after which their triggers never fire. */
  stop(): void;
  /** Faults whose step has run, and which wait for a match of their `when`. */
  readonly armed: ReadonlySet<KeyedFault>;
  arm(plan: KeyedFault): void;
  /** Returns whether the fault was armed. */
  disarm(plan: KeyedFault): boolean;
  /** Returns the faults that this message may trigger, in order. */
  listenersFor(message: MessageInfo): readonly KeyedFault[];
  /** Faults that have been triggered, and wait for the `after` of their `when`. */
  readonly postponed: Map<KeyedFault, Timer>;
  /** Returns the fault's `when` if the message triggers it. The caller decides whether to `fire`. */
  matchMessage(plan: KeyedFault, message: MessageInfo): (FaultCondition & TrafficPattern) | undefined;
  /** Begins a fault whose `when` has matched, now or after its delay. */
  fire(plan: KeyedFault, when: FaultCondition, participants: TriggerParticipants): void;
  onReport(node: string, kind: string): void;
}

interface TriggerPorts extends Pick<FaultDecider, 'appliesTo'> {
  now(): number;
  schedule(time: number, action: () => void): Timer;
  isActive(plan: KeyedFault): boolean;
  begin(plan: KeyedFault, participants: TriggerParticipants): void;
  crashesSender(plan: KeyedFault, message: MessageInfo): boolean;
  missed(plan: KeyedFault, why: string): void;
}

/** A fault that is not among `plans` must be that of a step. */
export function createFaultTriggers(plans: readonly KeyedFault[], ports: TriggerPorts): FaultTriggers {
  const index = createTriggerIndex(plans);
  const handledTypes = new Set(plans.map(handledTypeOf));
  /** The matches of each `following`, up to the one that it names. */
  const anchors = new Map<KeyedFault, { count: number; last: MessageInfo }>();
  const armed = new Set<KeyedFault>();
  const postponed = new Map<KeyedFault, Timer>();
  /** The delivered messages whose handlers a trigger waits for, by `keyOfDelivery`. */
  const handled = new Map<string, MessageInfo>();
  const prints = createPrintTriggers(ports.missed);
  let startTime: number | undefined;
  let episode: Episode | undefined;

  function listenersOf(topic: TriggerTopic): readonly KeyedFault[] {
    if (startTime !== undefined) index.advanceTo(ports.now() - startTime);
    return index.listenersOf(topic);
  }

  const listenersFor = ({ type }: MessageInfo) => mergeFaults(listenersOf(type), index.listenersOf(TOPICS.anyMessage));

  function disarm(plan: KeyedFault): boolean {
    if (armed.has(plan)) index.stopListening(plan);
    return armed.delete(plan);
  }

  /** Returns the pattern that would trigger the fault now. That of a step applies from that step until it has fired. */
  function pendingTrigger(plan: KeyedFault): FaultCondition | undefined {
    const { trigger } = plan;
    return 'at' in trigger || ('step' in trigger && !armed.has(plan)) ? undefined : trigger.when;
  }

  function countMatch(plan: KeyedFault, { since }: FaultCondition): boolean {
    if (since !== undefined && ports.now() < (startTime ?? Infinity) + since) return false;
    if (episode !== undefined && ((since ?? 0) < episode.from || (since ?? 0) >= episode.to)) return false;
    return index.countMatch(plan);
  }

  function fire(plan: KeyedFault, { after }: FaultCondition, participants: TriggerParticipants): void {
    if (after === undefined) return ports.begin(plan, participants);
    if (ports.isActive(plan) || postponed.has(plan)) return;
    disarm(plan);
    const timer = ports.schedule(ports.now() + after, () => {
      postponed.delete(plan);
      ports.begin(plan, participants);
    });
    postponed.set(plan, timer);
  }

  function countAnchor(plan: KeyedFault, { following }: TrafficPattern, message: MessageInfo): void {
    if (following === undefined || startTime === undefined) return;
    const count = (anchors.get(plan)?.count ?? 0) + 1;
    if (count <= (following.nth ?? 1) && ports.appliesTo(plan, following, message))
      anchors.set(plan, { count, last: message });
  }

  /** A member may have several transactions open, so the end of one follows only a request on its own connection. */
  function followsAnchor(plan: KeyedFault, { following }: TrafficPattern, { exchange }: MessageInfo): boolean {
    if (following === undefined) return true;
    const { count, last } = anchors.get(plan) ?? {};
    if (count !== (following.nth ?? 1) || last!.exchange === exchange) return false;
    return (
      exchange?.transaction !== 'end' || exchange.to !== last!.to || exchange.connection === last!.exchange!.connection
    );
  }

  function matchesTraffic(plan: KeyedFault, when: TrafficPattern, message: MessageInfo): boolean {
    if (message.exchange !== undefined && startTime === undefined) return false;
    if (when.packet !== undefined) {
      const isMatch = when.packet === message.packet && (message.silence ?? 0) >= (when.silence ?? 0);
      if (!isMatch || startTime === undefined) return false;
    }
    return ports.appliesTo(plan, when, message) && followsAnchor(plan, when, message) && countMatch(plan, when);
  }

  /**
   * What a member has written arrives even if it crashes. Crashing it at once therefore lets a request take effect, and nothing
   * that it would have done while the request was in flight.
   */
  function awaitsArrival(plan: KeyedFault, when: FaultCondition, message: MessageInfo): boolean {
    if (!('arrived' in when)) return false;
    return message.exchange === undefined || when.after !== undefined || !ports.crashesSender(plan, message);
  }

  function onArrival(message: MessageInfo): void {
    for (const plan of listenersFor(message)) {
      const when = pendingTrigger(plan);
      if (when && isTrafficPattern(when) && awaitsArrival(plan, when, message) && matchesTraffic(plan, when, message))
        fire(plan, when, { sender: message.from, receiver: message.to });
    }
  }

  return {
    onArrival,
    onReply(request) {
      const triggered: KeyedFault[] = [];
      for (const plan of listenersFor(request)) {
        const when = pendingTrigger(plan);
        if (!(when && 'replied' in when && matchesTraffic(plan, when, request))) continue;
        fire(plan, when, { sender: request.from, receiver: request.to });
        triggered.push(plan);
      }
      return triggered;
    },
    armed,
    arm(plan) {
      armed.add(plan);
      handledTypes.add(handledTypeOf(plan));
      index.listen(plan);
    },
    disarm,
    listenersFor,
    postponed,
    fire,
    start(next) {
      episode = next;
      startTime = ports.now() - next.from;
    },
    stop() {
      episode = { from: 0, to: 0 };
    },
    matchMessage(plan, message) {
      const when = pendingTrigger(plan);
      if (when === undefined || !isTrafficPattern(when)) return undefined;
      countAnchor(plan, when, message);
      if (when.replied || awaitsArrival(plan, when, message)) return undefined;
      return matchesTraffic(plan, when, message) ? when : undefined;
    },
    onDelivery(message, incarnation, delivery) {
      const { from, to, type, nth } = message;
      if (handledTypes.has(type)) handled.set(keyOfDelivery(to, incarnation, delivery), { from, to, type, nth });
      onArrival(message);
    },
    onReport(node, kind) {
      for (const plan of listenersOf(kind)) {
        const when = pendingTrigger(plan);
        if (when !== undefined && matchesEvent(when, node, kind) && countMatch(plan, when))
          fire(plan, when, { sender: node });
      }
    },
    onDiskCall(node, call, incarnation, handling) {
      const cause = handled.size === 0 ? undefined : handled.get(keyOfDelivery(node, incarnation, handling));
      for (const plan of listenersOf(TOPICS.disk)) {
        const when = pendingTrigger(plan);
        const isMatch = when !== undefined && 'disk' in when && when.disk === call && (when.node ?? node) === node;
        if (!isMatch || (when.handling !== undefined && when.handling !== cause?.type)) continue;
        if (Boolean(when.startup) === (startTime === undefined) && countMatch(plan, when))
          fire(plan, when, when.handling === undefined ? { sender: node } : { sender: cause!.from, receiver: node });
      }
    },
    onPrint(node, incarnation, text) {
      if (startTime === undefined) return;
      let lines: string[] | undefined;
      for (const plan of listenersOf(TOPICS.prints)) {
        const when = pendingTrigger(plan);
        if (when === undefined || !('prints' in when)) continue;
        lines ??= prints.split(`${node} ${incarnation}`, text);
        if ((when.node ?? node) !== node) continue;
        for (let count = prints.count(plan, when.prints, lines); count > 0 && pendingTrigger(plan); count--)
          if (countMatch(plan, when)) fire(plan, when, { sender: node });
      }
    },
    onStall(node) {
      if (startTime === undefined) return;
      for (const plan of listenersOf(TOPICS.stall)) {
        const when = pendingTrigger(plan);
        if (when !== undefined && 'stall' in when && (when.node ?? node) === node && countMatch(plan, when))
          fire(plan, when, { sender: node });
      }
    },
  };
}

function handledTypeOf({ trigger }: KeyedFault): string | undefined {
  const when = 'when' in trigger ? trigger.when : undefined;
  return when && 'handling' in when ? when.handling : undefined;
}

function keyOfDelivery(node: string, incarnation: number | undefined, delivery: number | undefined): string {
  return `${node} ${incarnation} ${delivery}`;
}
