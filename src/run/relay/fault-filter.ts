import type { MessageInfo, MessagePattern } from '../../system/faults/fault.js';
import { FAULTS } from '../../system/faults/registry.js';
import { type FaultDecider, isLasting, type KeyedFault } from './fault-decisions.js';
import type { FaultRecorder } from './fault-recorder.js';
import type { FaultTriggers } from './fault-triggers.js';
import type { AttributedDecision } from './message-outcome.js';
import { mergeFaults } from './trigger-index.js';

/** Passes each message through the faults of a run. */
export interface FaultFilter {
  /** Returns the faults' decisions on a message that is being sent. The message may also trigger faults. */
  onSend(message: MessageInfo): AttributedDecision[];
  /** The same for the reply to a decoded request. Only a fault that this reply triggers can act on it. */
  onReply(request: MessageInfo): AttributedDecision[];
  /** Returns the decisions of active lasting faults, such as partitions, on a message that is about to arrive. */
  onArrival(message: MessageInfo): AttributedDecision[];
  /** Returns whether an active fault other than a lasting one is certain to drop such a message. It triggers nothing. */
  alwaysDrops(message: MessageInfo): boolean;
}

/** Follows the messages that a fault has stopped outside the relay, and decides when such a fault ends. */
export interface RequestHolds {
  add(plan: KeyedFault, release: () => void): void;
  /** Lets the request of a fault that has ended go on, if it has one. */
  release(plan: KeyedFault): void;
  onSend(message: MessageInfo): void;
}

interface FilterPorts extends Pick<FaultDecider, 'appliesTo' | 'decide'>, Pick<FaultRecorder, 'fired'> {
  triggers: Pick<FaultTriggers, 'armed' | 'listenersFor' | 'matchMessage' | 'fire' | 'onReply'>;
  holds: RequestHolds | undefined;
  /** Returns the keys of `active`, in order. */
  listActive(): readonly KeyedFault[];
  isHealed(): boolean;
  /** Ending a fault releases messages and restarts nodes, which must wait until the current message is on its way. */
  endSoon(plan: KeyedFault): void;
}

const HIGHEST_SAMPLE = 1 - Number.EPSILON;

/** Returns whether a fault acts on the reply that triggers it, and on nothing else. */
function actsOnReply({ options }: KeyedFault): boolean {
  return (options as { replied?: true } | undefined)?.replied === true;
}

/** The caller changes `active` during the run. It gives the options of each active fault. */
export function createFaultFilter(
  active: ReadonlyMap<KeyedFault, unknown>,
  { appliesTo, decide, fired, triggers, holds, listActive, isHealed, endSoon }: FilterPorts,
): FaultFilter {
  function fireOnce(plan: KeyedFault, when: MessagePattern, message: MessageInfo): AttributedDecision[] {
    const decisions = decide(plan, plan.options, message);
    if (decisions.length > 0) fired(plan, message.exchange ? { ...message, type: when.message! } : message);
    return decisions;
  }

  function decideActive(plan: KeyedFault, message: MessageInfo): AttributedDecision[] {
    const decisions = decide(plan, active.get(plan), message);
    if (decisions[0]?.hold && message.release) holds?.add(plan, message.release);
    return decisions;
  }

  // `onSend` and `onArrival` run for every message, and flatMap is several times slower than a loop.
  return {
    onSend(message) {
      const decisions: AttributedDecision[] = [];
      holds?.onSend(message);
      for (const plan of mergeFaults(listActive(), triggers.listenersFor(message))) {
        const when = isHealed() ? undefined : triggers.matchMessage(plan, message);
        if (when !== undefined) {
          if (!isLasting(plan) && plan.lasts === undefined && !triggers.armed.has(plan)) {
            decisions.push(...fireOnce(plan, when, message));
            continue;
          }
          triggers.fire(plan, when, { sender: message.from, receiver: message.to });
        }
        // The packet with a decoded request has passed before that request triggers a fault.
        const only = plan.only ?? (message.exchange && !isLasting(plan) ? when : undefined);
        if (active.has(plan) && !actsOnReply(plan) && appliesTo(plan, only, message))
          decisions.push(...decideActive(plan, message));
        if (plan.until && !('event' in plan.until) && active.has(plan) && appliesTo(plan, plan.until, message))
          endSoon(plan);
      }
      return decisions;
    },
    onReply: (request) =>
      triggers
        .onReply(request)
        .flatMap((plan) => (active.has(plan) && actsOnReply(plan) ? decideActive(plan, request) : [])),
    alwaysDrops(message) {
      for (const [plan, options] of active) {
        if (isLasting(plan) || !appliesTo(plan, plan.only, message)) continue;
        if (FAULTS[plan.fault]!.decide(options, message, () => HIGHEST_SAMPLE)?.drop) return true;
      }
      return false;
    },
    onArrival(message) {
      const decisions: AttributedDecision[] = [];
      for (const [plan, options] of active)
        if (isLasting(plan) && appliesTo(plan, plan.only, message)) decisions.push(...decide(plan, options, message));
      return decisions;
    },
  };
}
