import { ASKED_MEMBER } from '../../src/history/event.js';
import type { History } from '../../src/history/history.js';
import { isUpdateIn } from '../../src/history/updates.js';
import { firstAbove } from '../../src/support/numbers.js';
import { oncePerHistory } from '../base/once-per-history.js';
import { clientOperationsOf } from '../evidence/calls/operations.js';
import { rowsOfKind } from '../evidence/events/event-index.js';
import { nodeAt, runMilestonesOf } from '../evidence/events/incarnations.js';
import { actorAt } from '../evidence/members/asked-members.js';
import {
  hasOutlastedSettleLimit,
  isPrintedEvent,
  mayBeReordered,
  memberEvidenceOf,
} from '../evidence/members/member-order.js';
import { isExclusive, permitsOf } from './capacity.js';
import { describeUnreadLeave } from './printed.js';
import type { CriticalSection } from './sections.js';

/** What differs if the critical sections are those of members, whose events may be recorded late. */

/**
 * Explains why `first` may have ended before `second` began, or the other way round.
 *
 * A member is an unmodified program. It writes its events to a file, or prints lines that patterns turn into events. A line can
 * follow its action by some time: p1 releases the lock, p2 enters and prints that, and only then does p1 print that it left.
 */
export function whyOverlapIsUncertain(history: History, first: CriticalSection, second: CriticalSection) {
  if (memberEvidenceOf(history) === undefined) return undefined;
  const mayEndBefore = ({ left }: CriticalSection, { entered }: CriticalSection) =>
    left !== undefined && mayBeReordered(history, entered!, left);
  const holder = mayEndBefore(first, second) ? first : mayEndBefore(second, first) ? second : undefined;
  if (holder !== undefined)
    return isPrintedEvent(history, holder.left!)
      ? `${holder.node} printed that it left (event ${holder.left}) after another member had entered, but may have released the lock earlier. Match a line that it prints before the release. If this one is, write both events to the file in TOUCHSTONE_EVENTS, whose times are exact`
      : `${first.node} and ${second.node} reported their critical sections too close together to be ordered in real time (event ${second.entered}). Run with --sim`;
  // A lease need not end with a line.
  if (history.header.spec.mutualExclusion!.lease !== undefined) return undefined;
  if (first.left !== undefined || !isPrintedEvent(history, first.entered!)) return undefined;
  // The holder may have released the lock, and crashed or reached the end of the run before it could say so.
  const end = runMilestonesOf(history).ended[first.process];
  if (history.time.at(end)! - history.time[second.entered!] > MAX_PRINT_DELAY)
    return describeUnreadLeave(first.node, first.entered!);
  return `${first.node} stopped just after ${second.node} entered (event ${second.entered}), so it may not have printed that it left`;
}

/** The events of one turn of a simulated machine share a time, so two short sections can overlap and still be recorded in turn. */
export function whySectionsAreUnordered(history: History, sections: readonly CriticalSection[]): string | undefined {
  const { header, time } = history;
  if (header.host !== 'sim' || memberEvidenceOf(history) === undefined) return undefined;
  const instant = sections.filter(({ entered, left }) => left !== undefined && time[entered!] === time[left]);
  const byMoment = Map.groupBy(instant, ({ entered, lock }) => `${time[entered!]} ${lock}`);
  const hasPermits = permitsOf(header.spec.mutualExclusion!) < Infinity;
  for (const together of byMoment.values()) {
    const first = together.find(isExclusive) ?? together[0];
    const second = together.find(({ node }) => node !== first.node && (hasPermits || isExclusive(first)));
    if (second !== undefined)
      return `${first.node} and ${second.node} reported whole critical sections at the same instant (event ${second.entered}). Flush each line, and stay inside for a few milliseconds`;
  }
  return undefined;
}

/** In ns. */
const MAX_PRINT_DELAY = 1e9;

/** The members' enters, release messages and receipts, each by member. */
const eventsByMemberOf = oncePerHistory((history) => {
  const { enter, messages } = history.header.spec.mutualExclusion!;
  const { events } = memberEvidenceOf(history)!;
  const byMember = (rows: Int32Array) =>
    Map.groupBy(
      rows.filter((row) => events.has(row)),
      (row) => nodeAt(history, row),
    );
  const release = history.typeOf(messages?.release ?? '');
  return {
    enters: byMember(rowsOfKind(history, 'node', enter)),
    releases: byMember(rowsOfKind(history, 'relay', 'send').filter((row) => history.type[row] === release)),
    receipts: byMember(rowsOfKind(history, 'relay', 'deliver')),
  };
});

/** Returns the first event of that kind after `row`, at the member of `row`. */
function findNext(history: History, kind: keyof ReturnType<typeof eventsByMemberOf>, row: number): number | undefined {
  const rows = eventsByMemberOf(history)[kind].get(actorAt(history, row)) ?? [];
  return rows[firstAbove(rows, row)];
}

/** A member that prints its release messages has left once it sends the first, even if it prints that later. */
export function wasReleasedBy(history: History, first: CriticalSection, second: CriticalSection): boolean {
  return isPrintedEvent(history, first.entered!) && findNext(history, 'releases', first.entered!)! < second.entered!;
}

export function formatPrintHint(history: History, { node, left }: CriticalSection): string {
  if (left === undefined || !isPrintedEvent(history, left)) return '';
  return ` This assumes that a member prints its line for entering only once it has the lock, and that ${node} prints its line for leaving no later than the release.`;
}

/**
 * Whether the history would show a chain of messages from an earlier holder. Members need not report any, because time
 * orders their sections. A printed line may also stand on the wrong side of a message.
 */
export function showsAllCausality(history: History, { entered }: CriticalSection): boolean {
  if (memberEvidenceOf(history) === undefined) return true;
  const type = history.header.spec.mutualExclusion?.messages?.request;
  return type !== undefined && history.typeOf(type) >= 0 && !isPrintedEvent(history, entered!);
}

/** Whether the member's next event of that kind may have taken effect before the event `row`. */
function hasLateEvent(history: History, kind: 'enters' | 'receipts', row: number): boolean {
  const next = findNext(history, kind, row);
  return next !== undefined && mayBeReordered(history, row, next);
}

export const UNKNOWN_SERVER =
  'some replies were not checked against the critical section, because the member that served them is unknown';

/** Whether a member may have entered before its adapter's reply: it reported that afterward, or the adapter asked another. */
export function mayHaveEntered(history: History, reply: number): boolean {
  if (memberEvidenceOf(history) === undefined) return false;
  return typeof history.body(reply)[ASKED_MEMBER] === 'string' || hasLateEvent(history, 'enters', reply);
}

/** Whether a member may have received more than it had reported when it entered. */
export function mayMissReceipts(history: History, { entered }: CriticalSection): boolean {
  const evidence = memberEvidenceOf(history);
  if (evidence === undefined) return false;
  if (evidence.unpaired.length > 0 || eventsByMemberOf(history).receipts.size === 0) return true;
  return hasLateEvent(history, 'receipts', entered!);
}

/** A member that has only read or refused need not have entered. Another's events show that the program reports it. */
export function mayNeedNoLock(history: History, operation: number): boolean {
  if (memberEvidenceOf(history) === undefined || eventsByMemberOf(history).enters.size === 0) return false;
  const { args, result } = clientOperationsOf(history);
  return !isUpdateIn(history.header.spec, args(operation)) || result(operation).result === 'refused';
}

/** Whether the members that entered since a request took one turn each, the last of them recently. A fair lock may be that slow. */
function isQueueMoving(history: History, requested: number, sections: readonly CriticalSection[]): boolean {
  const turns = sections.filter(({ entered = -1 }) => entered > requested);
  return (
    new Set(turns.map(({ node }) => node)).size === turns.length &&
    turns.some(({ entered }) => !hasOutlastedSettleLimit(history, entered!))
  );
}

/**
 * Members that take a lock by themselves always have a section open. The run waits for each one that is open after the workload, so
 * this describes a section that has outlasted that wait. A node such as a leader may hold a lock indefinitely.
 */
export function describeStarvation(
  history: History,
  { node, lock, requested, entered }: CriticalSection,
  sections: readonly CriticalSection[],
): string | undefined {
  const since = entered ?? requested!;
  if (!hasOutlastedSettleLimit(history, since)) return undefined;
  if (
    entered === undefined &&
    isQueueMoving(
      history,
      since,
      sections.filter((other) => other.lock === lock),
    )
  )
    return undefined;
  if (!sections.some((other) => other.lock === lock && other.left !== undefined)) return undefined;
  const state = entered === undefined ? 'waiting for' : 'inside';
  return `${node} was still ${state} the critical section of event ${since} when limits.settle ended, while members stayed active. If that may take so long, raise limits.settle`;
}
