/**
 * Finds receivers that ignore the clock of a message, whichever style their lines have.
 *
 * A receipt with a low clock proves nothing, because it may show the clock before the merge. But a member that receives the
 * timestamp 9 at clock 4 jumps to at least 9, and never has 5 to 8. The evidence is a later line with such a clock that
 * follows the handling of the message: the clock has counted the receipt, or the line is its reply, or it follows any sleep.
 */

import { type ClockLine, isTick, MAX_STALL } from './lines.js';
import { gainOf, MIN_SAMPLE } from './styles.js';

/** A program may print a receipt, and sleep before it merges. Assignments ask for delays of up to 5 s. */
const MAX_UNSEEN_SLEEP = 10e9;

/** Returns the first such line of each incarnation. */
export function findIgnoredClocks(lines: readonly ClockLine[]) {
  const receipts = lines.filter(({ send }) => send !== undefined);
  const isQuoted = receipts.every(({ clock, send }) => clock === send!.clock);
  const stamps = new Map(receipts.map((one) => [one, isQuoted ? one.clock : leastStampOf(one.send!)]));
  const lateness = lines.reduce((max, line) => Math.max(max, line.lateness), 0);
  // A receipt that is below its message's timestamp cannot be quoting it.
  const showsOwnClock = (line: ClockLine) => line.kind === 'send' || line.clock < (stamps.get(line) ?? 0);
  // The clock before a merge would be that of the previous line, and a late line would be below it.
  const isOwnTick = ({ previous, sameClock }: ClockLine) => previous?.kind === 'send' && sameClock.length === 1;
  const receiptsTick = receipts.every((receipt) => gainOf(receipt) > 0) && receipts.some(isOwnTick);

  return [...Map.groupBy(lines.filter(isTick), ({ owner }) => owner).values()].flatMap((own) => {
    const isCounter = countsReceipts(own);
    /** The receipts whose timestamps the member's clock has not been seen to pass. */
    let ahead: ClockLine[] = [];
    for (const line of own) {
      if (showsOwnClock(line) || receiptsTick) ahead = ahead.filter((one) => !(line.clock > stamps.get(one)!));
      const cause = ahead.find((receipt) => {
        const stamp = stamps.get(receipt)!;
        if (receiptsTick && receipt.clock < stamp && receipt.clock <= line.clock) return true;
        const isHandled = isCounter && line.kind === 'send';
        return line.clock < stamp && showsOwnClock(line) && (isHandled || followsMerge(line, receipt, lateness));
      });
      if (cause !== undefined) return { line, cause, min: stamps.get(cause)! + 1, isReceived: true };
      if (stamps.has(line)) ahead.push(line);
    }
    return [];
  });
}

/** Whether each send's clock has counted the receipts before it. A constant gain might come from unprinted ticks instead. */
function countsReceipts(own: readonly ClockLine[]): boolean {
  const sends = own.flatMap(({ kind, clock }, count) => (kind === 'send' ? { clock, count } : []));
  const steps = sends.slice(1).map(({ clock, count }, i) => [clock - sends[i].clock, count - sends[i].count]);
  const unprinted = new Set(steps.map(([gain, lines]) => gain - lines));
  return steps.length >= 2 * MIN_SAMPLE && unprinted.size === 1 && steps.some(([gain]) => gain !== steps[0][0]);
}

/** Returns the least timestamp that a send's message may have. Other work may have advanced the clock before it was printed. */
export function leastStampOf(send: ClockLine): number {
  if (!send.isPrinted) return send.clock;
  const wasUnsent = (receipt?: ClockLine) => (receipt?.send?.notBefore ?? 0) > send.time + MAX_STALL;
  const rivals = send.listNearby().filter(({ line, row }) => row < send.row || !wasUnsent(line));
  // The first of them has caused the send. Each other one adds a tick, but a receipt may add any number.
  const others = rivals.slice(Number(send.lateness === 0 || rivals[0]?.line === undefined));
  const isOpen = send.followsReceipt || others.some(({ line }) => line?.kind === 'recv');
  if (isOpen) return findLineBefore(send, send.lateness)?.clock ?? 0;
  // The lines of a broadcast may all show its last timestamp. The receiver's own tick makes up for one of them.
  const first = send.clock - Math.max(0, send.broadcast.length - 2);
  return first - others.filter(({ line }) => line?.kind !== 'send' || line.clock >= send.clock).length;
}

/** Returns the last line before the member became busy. One thread that sends everything falls behind as long as it has work. */
function findLineBefore(line: ClockLine, lateness: number): ClockLine | undefined {
  let first = line;
  while (first.previous && first.notBefore - first.previous.time <= lateness + MAX_STALL) first = first.previous;
  return first.previous;
}

/** Whether a line shows a clock from after the receipt's merge: it is the reply, or it follows any sleep before that merge. */
function followsMerge(line: ClockLine, receipt: ClockLine, lateness: number): boolean {
  const isMerged = line.notBefore - receipt.time > lateness + MAX_UNSEEN_SLEEP;
  if (line.kind === 'recv') return isMerged;
  const [first, ...others] = line.listNearby().filter(({ row }) => row < line.row);
  const isReply = lateness === 0 && first?.line === receipt && others.every((one) => one.line?.kind === 'recv');
  const isNewWork = isMerged && (findLineBefore(line, lateness)?.time ?? 0) >= receipt.time;
  return isReply || isNewWork;
}
