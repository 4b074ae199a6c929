import { firstAbove } from '../../../../src/support/numbers.js';
import { type ClockLine, hasClock, isTick, MAX_STALL } from './lines.js';

/**
 * Which clock a program's lines show. Some bug resembles each unusual style: a clock that is printed before its increment looks
 * like a missing increment. A style can therefore give a pass only if the lines have a trait that it causes and that bug does
 * not. A correct program that lacks the trait is undecided, because no violation depends on a style.
 */
export interface ClockStyle {
  send: keyof typeof SEND_STYLES;
  recv: keyof typeof RECEIPT_STYLES;
  /** Whether threads print outside their lock, so that lines which are close together may be in any order. */
  hasRaces: boolean;
  /** Whether local events precede their increment. With races or current clocks, that would hide a missing one. */
  hasEarlyEvents?: boolean;
}

const SEND_STYLES = {
  stamp: 'a "send" shows the timestamp of its message',
  late: 'a "send" with an old clock was stamped earlier',
  current: 'a "send" shows the current clock, which may be ahead of its message',
  before: 'a "send" shows the clock before its increment',
};

const RECEIPT_STYLES = {
  after: 'a "recv" shows the clock after the message',
  before: 'a "recv" shows the clock before the message',
  merged: 'a "recv" shows the clock between the max and the increment',
  message: 'a "recv" shows the timestamp of its message',
};

export function describeClockStyle({ send, recv, hasRaces, hasEarlyEvents }: ClockStyle): string {
  const races = hasRaces ? 'threads print in any order, that ' : '';
  const early = hasEarlyEvents ? 'a local event shows the clock before its increment, that ' : '';
  return `${races}${early}${SEND_STYLES[send]}, and that ${RECEIPT_STYLES[recv]}`;
}

/** Fewer lines may share a trait by chance. */
export const MIN_SAMPLE = 4;

/** Returns the styles that the lines may have. The first is that of the event file. */
export function listClockStyles(lines: readonly ClockLine[]): ClockStyle[] {
  const sends = lines.filter(({ kind }) => kind === 'send');
  const receipts = lines.filter((line) => line.send !== undefined && hasClock(line));
  const startsAtZero = lines.some(({ clock }) => clock === 0);
  const sendsTick = doSendsTick(sends);
  // Without an increment, no send would raise a clock, and the first would show 0.
  const mayLackSendTick = !sendsTick && (startsAtZero || sends.some((one) => one.lateness === 0));
  const isBusy = sends.some((one) => one.sameClock.length > 1 || one.followsReceipt || one.listNearby().length > 1);
  const skipsTicks = isTickAfterReceiptHidden(sends, receipts);

  const sendStyles = listTrueKeys({
    stamp: true,
    late: true,
    current: isBusy && !mayLackSendTick,
    // The sender and the receiver both tick between the two lines.
    before: receipts.some((receipt) => leadOf(receipt) > 1),
  });
  const receiptStyles = listTrueKeys({
    after: true,
    // The bug is a missing max. Its receipts would be behind their messages too, but would all raise the clock.
    before: receipts.some((one) => leadOf(one) < 0) && (startsAtZero || receipts.some((one) => gainOf(one) === 0)),
    // For these two, the bug is a receipt without an increment. It would neither skip a tick nor show an old clock.
    merged: skipsTicks,
    message: mayQuoteSends(receipts) && (skipsTicks || receipts.some((one) => gainOf(one) < 0)),
  });
  const orderly = sendStyles.flatMap((send) => receiptStyles.map((recv) => ({ send, recv, hasRaces: false })));
  // In a fast program, races would also explain a clock that copies each message, or that no send increments.
  const copiesMessages = receipts.every((one) => leadOf(one) === 1) && receipts.length >= MIN_SAMPLE;
  const ticking = orderly.filter(({ send }) => sendsTick || send === 'current' || send === 'before');
  const racy = ticking.filter(({ recv }) => !copiesMessages || recv === 'message');
  const early = orderly.filter(({ send }) => send !== 'current').map((style) => ({ ...style, hasEarlyEvents: true }));
  return [...orderly, ...racy.map((style) => ({ ...style, hasRaces: true })), ...early];
}

/** How far a line's clock is ahead of its member's previous one. */
export const gainOf = ({ clock, previous }: ClockLine) => clock - (previous?.clock ?? 0);
/** How far a receipt's clock is ahead of its send's. */
const leadOf = ({ clock, send }: ClockLine) => clock - send!.clock;
/** Whether the receipts may show the timestamps of their messages. A send that shows 0 precedes its increment. */
const mayQuoteSends = (receipts: readonly ClockLine[]) =>
  receipts.every((one) => leadOf(one) <= 0) ||
  (receipts.some(({ send }) => send!.clock === 0) && receipts.every((one) => leadOf(one) === 1));

function listTrueKeys<Key extends string>(conditions: Record<Key, boolean>): Key[] {
  return (Object.keys(conditions) as Key[]).filter((key) => conditions[key]);
}

/**
 * Whether a plain counter could have printed the lines, although a message was ahead of it. Most styles would excuse one.
 *
 * A plain counter ticks for each line and request, but never takes the maximum with a timestamp. So its value cannot exceed the
 * number of those so far. A member that has only three lines and one request, but shows 9, has jumped, and is no plain counter. If
 * no member ever jumps, although some message was ahead of its receiver's count, the lines do not show that the program merges
 * clocks.
 */
export function mayLackMax(lines: readonly ClockLine[], { send, recv, hasRaces }: ClockStyle): boolean {
  const isQuoted = mayQuoteSends(lines.filter((line) => line.send && hasClock(line)));
  // A kind of line that ever shows 0 is printed before its increment.
  const early = new Set(lines.filter(({ clock }) => clock === 0).map(({ kind }) => kind));
  // Each receipt then shows its own merge.
  if (recv === 'after' && send !== 'current' && !hasRaces && !isQuoted && !early.has('send')) return false;
  const clockOf = ({ kind, clock }: ClockLine) => (isQuoted && kind === 'recv' ? 0 : clock + Number(early.has(kind)));
  // Two delayed messages that cross each seem one tick ahead.
  const slack = Number(send === 'current' && lines.length <= MIN_SAMPLE);
  const members = [...Map.groupBy(lines, ({ owner }) => owner).values()];
  const isAhead = (line: ClockLine, count: number) => line.send && clockOf(line.send) > count + slack;
  // Separate messages that show the same current clock look like one broadcast.
  const mayTick = (line: ClockLine) => isTick(line) || (send === 'current' && line.time > line.broadcast[0].time);
  const earliestOf = (line: ClockLine) => Math.min(line.time - line.lateness, line.send?.time ?? Infinity);
  // The counter ticks for each line as early as it can, and once more for each request.
  const counters = members.filter((own) => {
    const ticks = Float64Array.from(own.filter(mayTick), earliestOf).sort();
    return !own.some((one) => clockOf(one) > firstAbove(ticks, one.time + MAX_STALL) + one.requests);
  });
  // A jump may also come from ticks that are not printed, so it does not excuse another member that stays behind.
  if (counters.length < members.length) return !isQuoted && counters.some(staysBehind);
  return members.some((own) => own.filter(isTick).some(isAhead));
}

/** Whether a member's clock never reaches that of a message, although it shows several more receipts. */
function staysBehind(own: readonly ClockLine[]): boolean {
  const shown = own.filter(hasClock);
  const highest = shown.reduce((max, { clock }) => Math.max(max, clock), 0);
  const receipts = shown.filter(({ send }) => send !== undefined);
  return receipts.slice(0, -MIN_SAMPLE).some(({ send }) => send!.clock > highest);
}

/** A member's first line is weak evidence, because its clock may start at any value. */
function doSendsTick(sends: readonly ClockLine[]): boolean {
  const later = sends.filter(({ previous, broadcast }) => previous && previous.broadcast !== broadcast);
  return (later.length < MIN_SAMPLE ? sends : later).some((send) => gainOf(send) > 0);
}

/** Whether a send is more often two ticks after a receipt than one. */
function isTickAfterReceiptHidden(sends: readonly ClockLine[], receipts: readonly ClockLine[]): boolean {
  const shown = new Set(receipts.map(({ owner, clock }) => `${owner} ${clock}`));
  const distances = sends.map(({ owner, clock }) => [1, 2].find((ticks) => shown.has(`${owner} ${clock - ticks}`)));
  return distances.filter((ticks) => ticks === 2).length > distances.filter((ticks) => ticks === 1).length;
}
