import type { Header } from '../../../history/header.js';
import { createMessageMatcher } from '../../../history/member-messages.js';
import type { PendingEvent } from './member-events.js';

/**
 * In real time, the members' files are read one after the other, so a `recv` may be read before its `send`. The returned
 * function takes the events of one poll, and returns events in an order in which that is not so. A member's events wait
 * behind an unmatched `recv` until the next poll.
 */
export function createEventOrder(header: Pick<Header, 'nodes' | 'spec'>) {
  const matcher = createMessageMatcher<true>(header);
  const queues = new Map<string, PendingEvent[]>();

  /** Moves events from the front of a queue to `ordered`, and returns whether there were any. */
  function advance(queue: PendingEvent[], ordered: PendingEvent[]): boolean {
    let count = 0;
    for (; count < queue.length; count++) {
      const { member, fields } = queue[count]!;
      if (fields.kind === 'recv' && matcher.receive(member, fields) === undefined) break;
      if (fields.kind === 'send') matcher.send(member, fields, true);
    }
    for (const event of queue.splice(0, count)) ordered.push(event);
    return count > 0;
  }

  return (events: readonly PendingEvent[]): PendingEvent[] => {
    const overdue = new Set([...queues.values()].flat());
    for (const event of events) queues.getOrInsertComputed(event.member, () => []).push(event);
    const ordered: PendingEvent[] = [];
    for (;;) {
      if ([...queues.values()].some((queue) => advance(queue, ordered))) continue;
      const stuck = [...queues.values()].find(([first]) => first !== undefined && overdue.has(first));
      if (stuck === undefined) return ordered;
      ordered.push(stuck.shift()!);
    }
  };
}
