import {
  type MessageInfo,
  matchesEvent,
  matchesMessage,
  type TriggerPattern,
  type WaitCondition,
} from '../../system/faults/fault.js';
import type { RoleTracker } from './roles.js';

/** Tells waiting steps when their conditions are met. */
export interface ConditionWatcher {
  /**
   * Calls `then` once, with the node that holds the role, sent the message or reported the event. Only messages and events
   * from now on count. Returns a function that cancels the wait.
   */
  watch(condition: WaitCondition, then: (node: string) => void): () => void;
  onSend(message: MessageInfo): void;
  /** Call after the event has been applied to the roles. */
  onReport(node: string, kind: string): void;
}

interface Wait {
  condition: WaitCondition;
  matches: number;
  then(node: string): void;
}

export function createConditionWatcher(roles: RoleTracker): ConditionWatcher {
  const waits = new Set<Wait>();

  function finish(wait: Wait, node: string | undefined): void {
    if (node !== undefined && waits.delete(wait)) wait.then(node);
  }

  function countMatch(wait: Wait, { nth = 1 }: TriggerPattern, node: string): void {
    if (++wait.matches === nth) finish(wait, node);
  }

  return {
    watch(condition, then) {
      const wait = { condition, matches: 0, then };
      waits.add(wait);
      if ('role' in condition) finish(wait, roles.holder(condition.role, condition.among));
      return () => void waits.delete(wait);
    },
    onSend(message) {
      for (const wait of waits) {
        if (!('pattern' in wait.condition)) continue;
        const { pattern } = wait.condition;
        if (!('event' in pattern) && matchesMessage(pattern, message)) countMatch(wait, pattern, message.from);
      }
    },
    onReport(node, kind) {
      for (const wait of waits) {
        const { condition } = wait;
        if ('role' in condition) finish(wait, roles.holder(condition.role, condition.among));
        else if (matchesEvent(condition.pattern, node, kind)) countMatch(wait, condition.pattern, node);
      }
    },
  };
}
