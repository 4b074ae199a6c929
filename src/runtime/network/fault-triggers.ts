import type { TriggerParticipants } from '../faults/dynamic-targets.js';
import { type Episode, type FaultCondition, type MessageInfo, matchesEvent } from '../faults/fault.js';
import type { DiskCall } from '../node-api/machine-faults.js';
import type { Timer } from '../node-api/program.js';
import type { FaultDecider, KeyedFault } from './fault-decisions.js';

/** Counts the matches of each fault's `when`, and begins the fault when its trigger fires. */
export interface FaultTriggers {
  /** Marks the start of the workload or of an episode, from which `since` counts. */
  start(episode: Episode): void;
  /** Marks the end of an episode, after which its triggers never fire. */
  stop(): void;
  /** Faults whose step has run, and which wait for a match of their `when`. */
  readonly armed: Set<KeyedFault>;
  /** Faults that have been triggered, and wait for the `after` of their `when`. */
  readonly postponed: Map<KeyedFault, Timer>;
  /** Returns the fault's `when` if the message triggers it. The caller decides whether to `fire`. */
  matchMessage(plan: KeyedFault, message: MessageInfo): FaultCondition | undefined;
  /** Begins a fault whose `when` has matched, now or after its delay. */
  fire(plan: KeyedFault, when: FaultCondition, participants: TriggerParticipants): void;
  onReport(node: string, kind: string): void;
  onDiskCall(node: string, call: DiskCall): void;
}

interface TriggerPorts extends Pick<FaultDecider, 'appliesTo'> {
  now(): number;
  schedule(time: number, action: () => void): Timer;
  isActive(plan: KeyedFault): boolean;
  begin(plan: KeyedFault, participants: TriggerParticipants): void;
}

/** The caller adds faults to `plans` and removes them during the run. */
export function createFaultTriggers(plans: readonly KeyedFault[], ports: TriggerPorts): FaultTriggers {
  const matchCounts = new Map<KeyedFault, number>();
  const armed = new Set<KeyedFault>();
  const postponed = new Map<KeyedFault, Timer>();
  let startTime: number | undefined;
  let episode: Episode | undefined;

  /** Returns the pattern that would trigger the fault now. That of a step applies from that step until it has fired. */
  function pendingTrigger(plan: KeyedFault): FaultCondition | undefined {
    const { trigger } = plan;
    return 'at' in trigger || ('step' in trigger && !armed.has(plan)) ? undefined : trigger.when;
  }

  function countMatch(plan: KeyedFault, { nth, since }: FaultCondition): boolean {
    if (since !== undefined && ports.now() < (startTime ?? Infinity) + since) return false;
    if (episode !== undefined && ((since ?? 0) < episode.from || (since ?? 0) >= episode.to)) return false;
    const count = (matchCounts.get(plan) ?? 0) + 1;
    matchCounts.set(plan, count);
    return nth === undefined || nth === count;
  }

  function fire(plan: KeyedFault, { after }: FaultCondition, participants: TriggerParticipants): void {
    if (after === undefined) return ports.begin(plan, participants);
    if (ports.isActive(plan) || postponed.has(plan)) return;
    armed.delete(plan);
    const timer = ports.schedule(ports.now() + after, () => {
      postponed.delete(plan);
      ports.begin(plan, participants);
    });
    postponed.set(plan, timer);
  }

  return {
    armed,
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
      if (when === undefined || 'event' in when || 'disk' in when) return undefined;
      return ports.appliesTo(plan, when, message) && countMatch(plan, when) ? when : undefined;
    },
    onReport(node, kind) {
      for (const plan of plans) {
        const when = pendingTrigger(plan);
        if (when !== undefined && matchesEvent(when, node, kind) && countMatch(plan, when))
          fire(plan, when, { sender: node });
      }
    },
    onDiskCall(node, call) {
      for (const plan of plans) {
        const when = pendingTrigger(plan);
        const isMatch = when !== undefined && 'disk' in when && when.disk === call && (when.node ?? node) === node;
        if (isMatch && Boolean(when.startup) === (startTime === undefined) && countMatch(plan, when))
          fire(plan, when, { sender: node });
      }
    },
  };
}
