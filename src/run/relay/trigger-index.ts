/**
 * A scenario may list thousands of faults, and a message must not be tested against each. So a fault *listens* only while the next
 * match of its `when` can trigger it, and only to the message type or kind of event that it names:
 *
 * - A fault of a step listens from that step until it has begun.
 * - A fault with `since` listens from that time.
 * - Faults whose triggers differ only in `nth` see the same matches. The one with the lowest `nth` counts for all of them. At its
 *   match it stops listening, and hands the count to the next.
 */
import { findFirstIndex } from '../../support/numbers.js';
import { type FaultCondition, isWirePattern } from '../../system/faults/fault.js';
import { isLasting, type KeyedFault } from './fault-decisions.js';

/** A message type, a kind of local event, or one of `TOPICS`. If a type and a kind have one name, their faults share a list. */
export type TriggerTopic = string | symbol;

export const TOPICS = { anyMessage: Symbol(), disk: Symbol(), prints: Symbol(), stall: Symbol() };

export interface TriggerIndex {
  /** Returns the faults that listen to a topic, in order. Later changes do not affect the returned list. */
  listenersOf(topic: TriggerTopic): readonly KeyedFault[];
  listen(plan: KeyedFault): void;
  stopListening(plan: KeyedFault): void;
  /** Lets the faults listen whose `since` has passed. */
  advanceTo(elapsed: number): void;
  /** Counts a match of a fault's `when`, and returns whether it triggers the fault. */
  countMatch(plan: KeyedFault): boolean;
}

export function createTriggerIndex(plans: readonly KeyedFault[]): TriggerIndex {
  const listeners = new Map<TriggerTopic, readonly KeyedFault[]>();
  const counts = new Map<KeyedFault, number>();
  const successors = new Map<KeyedFault, KeyedFault[]>();
  const listed = plans.filter(({ trigger }) => 'when' in trigger && !('step' in trigger));
  /** The faults that wait for their `since`, with the earliest last. */
  const sleeping = [...Map.groupBy(listed, keyOfMatches).values()].flatMap(linkByNth);
  sleeping.sort((a, b) => wakeTimeOf(b) - wakeTimeOf(a));

  /** Returns the faults with the lowest `nth`. */
  function linkByNth(group: readonly KeyedFault[]): KeyedFault[] {
    const nthOf = (plan: KeyedFault) => conditionOf(plan).nth!;
    const ascending = group.toSorted((a, b) => nthOf(a) - nthOf(b));
    const ranks = [...Map.groupBy(ascending, nthOf).values()];
    for (let i = 1; i < ranks.length; i++) successors.set(ranks[i - 1]![0]!, ranks[i]!);
    return ranks[0]!;
  }

  const listenersOf = (topic: TriggerTopic) => listeners.get(topic) ?? NO_FAULTS;
  const change = (plan: KeyedFault, edit: typeof withFault) => {
    const topic = topicOf(conditionOf(plan));
    listeners.set(topic, edit(listenersOf(topic), plan));
  };

  const index: TriggerIndex = {
    listenersOf,
    listen: (plan) => change(plan, withFault),
    stopListening: (plan) => change(plan, withoutFault),
    advanceTo(elapsed) {
      while (sleeping.length > 0 && wakeTimeOf(sleeping.at(-1)!) <= elapsed) index.listen(sleeping.pop()!);
    },
    countMatch(plan) {
      const { nth } = conditionOf(plan);
      const count = (counts.get(plan) ?? 0) + 1;
      counts.set(plan, count);
      if (count !== nth) return nth === undefined;
      index.stopListening(plan);
      for (const next of successors.get(plan) ?? []) {
        counts.set(next, count);
        index.listen(next);
      }
      return true;
    },
  };
  index.advanceTo(0);
  return index;
}

const NO_FAULTS: readonly KeyedFault[] = [];

function conditionOf({ trigger }: KeyedFault): FaultCondition {
  return (trigger as { when: FaultCondition }).when;
}

function topicOf(when: FaultCondition): TriggerTopic {
  if ('event' in when) return when.event;
  if ('disk' in when) return TOPICS.disk;
  if ('prints' in when) return TOPICS.prints;
  if ('stall' in when) return TOPICS.stall;
  return when.message === undefined || isWirePattern(when) ? TOPICS.anyMessage : when.message;
}

/** Patterns of printed lines and of decoded requests keep more state than a count, so they must see everything themselves. */
function isStateful(when: FaultCondition): boolean {
  return 'prints' in when || isWirePattern(when);
}

function wakeTimeOf(plan: KeyedFault): number {
  const when = conditionOf(plan);
  return isStateful(when) ? 0 : (when.since ?? 0);
}

/** Faults with the same key can share a count. Only a lasting fault matches the messages of clients that it does not name. */
function keyOfMatches(plan: KeyedFault): unknown {
  const { nth, after: _after, ...pattern } = conditionOf(plan);
  return nth === undefined || isStateful(pattern) ? plan : JSON.stringify([isLasting(plan), pattern]);
}

function placeOf(list: readonly KeyedFault[], { order }: KeyedFault): number {
  return findFirstIndex(list.length, (i) => list[i]!.order >= order);
}

/** Returns an ordered list with a fault added. It does not change `list`, over which a caller may be iterating. */
export function withFault(list: readonly KeyedFault[], plan: KeyedFault): readonly KeyedFault[] {
  const place = placeOf(list, plan);
  return list[place] === plan ? list : list.toSpliced(place, 0, plan);
}

export function withoutFault(list: readonly KeyedFault[], plan: KeyedFault): readonly KeyedFault[] {
  const place = placeOf(list, plan);
  return list[place] === plan ? list.toSpliced(place, 1) : list;
}

/** Returns the union of two ordered lists, in order. */
export function mergeFaults(one: readonly KeyedFault[], other: readonly KeyedFault[]): readonly KeyedFault[] {
  if (one.length === 0 || other.length === 0) return one.length === 0 ? other : one;
  return [...new Set([...one, ...other])].sort((a, b) => a.order - b.order);
}
