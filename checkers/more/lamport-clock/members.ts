import type { History } from '../../../src/history/history.js';
import { createMemberNamer } from '../../../src/history/member-messages.js';
import { addIfAbsent } from '../../../src/support/collections.js';
import { type FindingsBuilder, step } from '../../base/findings.js';
import { rowsOfKind } from '../../evidence/events/event-index.js';
import { memberEvidenceOf } from '../../evidence/members/member-order.js';
import { describeMisspelledReceiver, describeUnpaired } from '../../evidence/members/member-view.js';

/** What differs if the clocks are those of members. */

/**
 * Returns a function to call with each own event, in order. It returns true if the event says nothing about its node's clock:
 * it is an adapter's, or continues a broadcast. A member may handle other messages in the middle of one.
 */
export function createMemberExemptions(history: History, mayShareTick: boolean): (row: number) => boolean {
  const events = memberEvidenceOf(history)?.events;
  if (events === undefined) return () => false;
  const { process, type, clock, to } = history;
  const receiversByTick = new Map<string, Set<number>>();
  return (row) => {
    if (!events.has(row)) return true;
    if (type[row] < 0 || !mayShareTick) return false;
    if (Number.isNaN(clock[row])) return false;
    const receivers = receiversByTick.getOrInsertComputed(
      `${process[row]} ${type[row]} ${clock[row]}`,
      () => new Set(),
    );
    return addIfAbsent(receivers, to[row]) && receivers.size > 1;
  };
}

/** Finds a mistake in the members' reports with which correct clocks would look wrong. */
export function findReportingMistake(history: History): string | undefined {
  const nameOf = createMemberNamer(history.header);
  const events = [...(memberEvidenceOf(history)?.events.values() ?? [])];
  const clocked = events.filter(({ body }) => body!.clock !== undefined);
  if (clocked.length > 0 && !clocked.some(({ body }) => Number.isSafeInteger(body!.clock)))
    return `a "clock" must be an integer, but that of ${clocked[0].member} is not (event ${clocked[0].row}). Of a pair such as 7.2, report only the counter`;
  for (const { member, row, body } of events) {
    const problem = describeMisspelledReceiver(body!, nameOf);
    if (problem !== undefined) return `${member} reported "send" (event ${row}), but ${problem}`;
  }
  return undefined;
}

/** Many programs print the timestamp of a message that they receive. A pattern may take that for their own clock. */
export function findMessageClocksInReceipts(history: History): string | undefined {
  const { clock, ref } = history;
  const receipts = rowsOfKind(history, 'relay', 'deliver').filter((row) => !Number.isNaN(clock[row]));
  if (receipts.length === 0 || receipts.some((row) => clock[row] !== clock[ref[row]])) return undefined;
  return `every "recv" has the clock of its message, as in event ${receipts[0]}. Its "clock" must be the receiver's own, after the message. If it is, the receiver lacks the max or the increment`;
}

/** Compares the clocks of messages whose receipt was reported before their send. Returns how many it compared. */
export function checkEarlyReceipts({ history, violation, unjudged }: FindingsBuilder): number {
  let compared = 0;
  for (const { receipt, send } of memberEvidenceOf(history)?.unpaired ?? []) {
    const received = receipt.body?.clock;
    const sent = send?.body?.clock;
    if (send !== undefined && sent === undefined) continue;
    if (typeof received !== 'number' || typeof sent !== 'number') {
      unjudged('receive', 'bad-evidence', `${receipt.member} ${describeUnpaired(send)} (event ${receipt.row})`);
      continue;
    }
    compared++;
    if (received <= sent)
      violation(
        'receive',
        `${receipt.member} consumed a message with clock ${sent} and then reported clock ${received}. Expected more than ${sent}.`,
        step(`${send!.member}'s message has clock ${sent}`, send!.row),
        step(`${receipt.member} receives it and has clock ${received}`, receipt.row),
      );
  }
  return compared;
}
