import type { History } from '../../../src/history/history.js';
import { parseDuration } from '../../../src/support/parse-duration.js';
import type { WitnessDoubt } from '../../base/findings.js';
import { runMilestonesOf } from '../events/incarnations.js';
import type { MemberEvent } from './member-events.js';

/**
 * What is known about the order of members' events. An event took effect between its `notBefore` and the time at which it
 * was recorded. Lines in a member's event file are also in its program order, but printed lines need not be, because one
 * thread may print late.
 */

/** A history in which the members' events are local events. See member-view.ts. */
export interface MemberView extends History {
  memberEvidence: MemberEvidence;
}

export interface MemberEvidence {
  /** The history as it was recorded. */
  recorded: History;
  /** The members' local events, sends and receipts, by their index. */
  events: ReadonlyMap<number, MemberEvent>;
  /** The index of the last of them. */
  lastEvent: number;
  /** The receipts that are not deliveries, because their send was reported later or never. */
  unpaired: readonly { receipt: MemberEvent; send: MemberEvent | undefined }[];
}

export function memberEvidenceOf(history: History): MemberEvidence | undefined {
  return (history as Partial<MemberView>).memberEvidence;
}

/** Whether a local event is one that the harness has derived, such as `lead`, beside those that the members report. */
export function isAdapterEvent(history: History, row: number): boolean {
  return memberEvidenceOf(history)?.events.has(row) === false;
}

export function isPrintedEvent(history: History, row: number): boolean {
  return memberEvidenceOf(history)?.events.get(row)?.isPrinted === true;
}

export function isPrintedSend(history: History, row: number): boolean {
  return isPrintedEvent(history, row) && memberEvidenceOf(history)!.events.get(row)!.body!.kind === 'send';
}

/** Explains why a printed `send` whose clock is behind its member's is no violation. */
export function describeLateSend(history: History, row: number): string {
  const { participant } = history.processes[history.process[row]];
  return `${participant} printed a "send" with an old clock (event ${row}). Either the clock is wrong, or the message was stamped earlier. Match a line that is printed when the message is stamped`;
}

/** Returns whether the event `later` may have taken effect before the event `earlier`, which was recorded first. */
export function mayBeReordered(history: History, earlier: number, later: number): boolean {
  const event = memberEvidenceOf(history)?.events.get(later);
  if (event === undefined || event.notBefore >= history.time[earlier]) return false;
  return history.process[earlier] !== history.process[later] || event.isPrinted || isPrintedEvent(history, earlier);
}

/** For rules whose violations rest on the order of one node's events. They count only if that order is certain. */
export function requireCertainOrder(history: History, rules: readonly string[]): WitnessDoubt {
  return (rule, events) => (rules.includes(rule) ? whyOrderIsUncertain(history, events) : undefined);
}

/** Explains why one member's events among `rows`, which ascend, may have happened in another order. */
function whyOrderIsUncertain(history: History, rows: readonly number[]): string | undefined {
  const { process } = history;
  for (const [i, later] of rows.entries()) {
    const earlier = rows.slice(0, i).findLast((row) => process[row] === process[later]);
    if (earlier !== undefined && mayBeReordered(history, earlier, later))
      return `${history.processes[process[later]].participant} may have printed event ${later} late, so its order with event ${earlier} is unknown. Print each line under the lock that guards its action`;
  }
  return undefined;
}

/** A program may sleep for seconds between its steps, and only its clients keep a run from ending. */
export const MEMBER_SILENCE = 10e9;

/** Returns a warning if members were active so shortly before the event `row` that they may not have finished. */
export function warnStillActive(history: History, row: number, unfinished: string): string | undefined {
  const last = memberEvidenceOf(history)?.lastEvent;
  if (last === undefined || history.time[row] - history.time[last] >= MEMBER_SILENCE) return undefined;
  return `${unfinished} when the run ended, but the members were still active. Set limits.quiet to 20s to find out whether they finish`;
}

/** The default of `limits.settle`, in ns. */
const DEFAULT_SETTLE_LIMIT = 30e9;

/** Whether the run went on without faults for all of `limits.settle` after the event `row`. It waits no longer for active members. */
export function hasOutlastedSettleLimit(history: History, row: number): boolean {
  const { healed, settled } = runMilestonesOf(history);
  const limit = parseDuration(Object(history.header.scenario).limits?.settle) ?? DEFAULT_SETTLE_LIMIT;
  return history.time[settled] - history.time[Math.max(row, healed)] >= limit;
}
