import type { History } from '../../src/history/history.js';
import { firstAbove } from '../../src/support/numbers.js';
import { rowsOfKind } from '../analysis/event-index.js';
import { nodeAt, runMilestonesOf } from '../analysis/incarnations.js';
import { isPrintedEvent, mayBeReordered, memberEvidenceOf } from '../analysis/member-order.js';
import type { CriticalSection } from './sections.js';

/** What differs if the critical sections are those of members, whose events may be recorded late. */

/** Explains why `first` may have ended before `second` began, or the other way round. */
export function whyOverlapIsUncertain(history: History, first: CriticalSection, second: CriticalSection) {
  if (memberEvidenceOf(history) === undefined) return undefined;
  const mayEndBefore = ({ left }: CriticalSection, { entered }: CriticalSection) =>
    left !== undefined && mayBeReordered(history, entered!, left);
  const holder = mayEndBefore(first, second) ? first : mayEndBefore(second, first) ? second : undefined;
  if (holder !== undefined)
    return isPrintedEvent(history, holder.left!)
      ? `${holder.node} printed that it left (event ${holder.left}) after another member had entered, but may have released the lock earlier. Match a line that it prints before the release`
      : `${first.node} and ${second.node} reported their critical sections too close together to be ordered in real time (event ${second.entered}). Run with --sim`;
  if (first.left !== undefined || !isPrintedEvent(history, first.entered!)) return undefined;
  // The holder may have released the lock, and crashed or reached the end of the run before it could say so.
  const end = runMilestonesOf(history).ended[first.process];
  if (history.time.at(end)! - history.time[second.entered!] > MAX_PRINT_DELAY) return undefined;
  return `${first.node} stopped just after ${second.node} entered (event ${second.entered}), so it may not have printed that it left`;
}

/** In ns. */
const MAX_PRINT_DELAY = 1e9;

/** A member that prints its release messages has left once it sends the first, even if it prints that later. */
export function wasReleasedBy(history: History, first: CriticalSection, second: CriticalSection): boolean {
  const type = history.header.spec.mutualExclusion?.messages?.release;
  if (type === undefined || !isPrintedEvent(history, first.entered!)) return false;
  const [sends, release] = [rowsOfKind(history, 'relay', 'send'), history.typeOf(type)];
  return sends
    .subarray(firstAbove(sends, first.entered!), firstAbove(sends, second.entered!))
    .some((row) => history.process[row] === first.process && history.type[row] === release);
}

export function formatPrintHint(history: History, { node, left }: CriticalSection): string {
  if (left === undefined || !isPrintedEvent(history, left)) return '';
  return ` This assumes that ${node} prints its line when it releases the lock, and not long after.`;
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

/** Whether the next of `rows` at the same node may have taken effect before the event `row`. */
function hasLateEvent(history: History, rows: Int32Array, row: number): boolean {
  const next = rows.subarray(firstAbove(rows, row)).find((other) => nodeAt(history, other) === nodeAt(history, row));
  return next !== undefined && mayBeReordered(history, row, next);
}

/** Whether a member may have entered before its adapter's reply, although it reported that afterward. */
export function mayHaveEntered(history: History, reply: number): boolean {
  if (memberEvidenceOf(history) === undefined) return false;
  return hasLateEvent(history, rowsOfKind(history, 'node', history.header.spec.mutualExclusion!.enter), reply);
}

/** Whether a member may have received more than it had reported when it entered. */
export function mayMissReceipts(history: History, { entered, process }: CriticalSection): boolean {
  const evidence = memberEvidenceOf(history);
  if (evidence === undefined) return false;
  const receipts = rowsOfKind(history, 'relay', 'deliver').filter((row) => evidence.events.has(row));
  return (
    evidence.unpaired.length > 0 ||
    receipts.length === 0 ||
    hasLateEvent(
      history,
      receipts.filter((row) => history.process[row] === process),
      entered!,
    )
  );
}
