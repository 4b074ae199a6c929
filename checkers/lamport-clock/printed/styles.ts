import { groupByKey } from '../../../src/support/collections.js';
import { type ClockLine, hasClock } from './lines.js';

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
}

const SEND_STYLES = {
  stamp: 'a "send" shows the timestamp of its message',
  current: 'a "send" shows the current clock, which may be ahead of its message',
  before: 'a "send" shows the clock before its increment',
};

const RECEIPT_STYLES = {
  after: 'a "recv" shows the clock after the message',
  before: 'a "recv" shows the clock before the message',
  merged: 'a "recv" shows the clock between the max and the increment',
  message: 'a "recv" shows the timestamp of its message',
};

export function describeClockStyle({ send, recv, hasRaces }: ClockStyle): string {
  const races = hasRaces ? 'threads print in any order, that ' : '';
  return `${races}${SEND_STYLES[send]}, and that ${RECEIPT_STYLES[recv]}`;
}

/** Fewer lines may share a trait by chance. */
const MIN_SAMPLE = 4;

/** Returns the styles that the lines may have. The first is that of the event file. */
export function listClockStyles(lines: readonly ClockLine[]): ClockStyle[] {
  const sends = lines.filter(({ kind }) => kind === 'send');
  const receipts = lines.filter((line) => line.send !== undefined && hasClock(line));
  const startsAtZero = lines.some(({ clock }) => clock === 0);
  const sendsTick = doSendsTick(sends);
  // Without an increment, no send would raise a clock, and the first would show 0.
  const mayLackSendTick = !sendsTick && (startsAtZero || sends.some((one) => one.lateness === 0));
  const skipsTicks = isTickAfterReceiptHidden(sends, receipts);
  const isAlwaysOneAhead = receipts.every((receipt) => leadOf(receipt) === 1);
  const repeatsSends = receipts.every(mayRepeatSend) || (startsAtZero && isAlwaysOneAhead);

  const sendStyles = listTrueKeys({
    stamp: true,
    current: sends.some(mayShowOtherTick) && !mayLackSendTick && !mayLackMax(lines, receipts),
    // The sender and the receiver both tick between the two lines.
    before: receipts.some((receipt) => leadOf(receipt) > 1),
  });
  const receiptStyles = listTrueKeys({
    after: true,
    // The bug is a missing max. Its receipts would be behind their messages too, but would all raise the clock.
    before: receipts.some((one) => leadOf(one) < 0) && (startsAtZero || receipts.some((one) => gainOf(one) === 0)),
    // For these two, the bug is a receipt without an increment. It would neither skip a tick nor show an old clock.
    merged: skipsTicks,
    message: repeatsSends && (skipsTicks || receipts.some((one) => gainOf(one) < 0)),
  });
  const orderly = sendStyles.flatMap((send) => receiptStyles.map((recv) => ({ send, recv, hasRaces: false })));
  // In a fast program, races would also explain a clock that copies each message, or that no send increments.
  const copiesMessages = isAlwaysOneAhead && receipts.length >= MIN_SAMPLE;
  const racy = orderly.filter(
    ({ send, recv }) => (!copiesMessages || recv === 'message') && (sendsTick || send !== 'stamp'),
  );
  return [...orderly, ...racy.map((style) => ({ ...style, hasRaces: true }))];
}

/** How far a line's clock is ahead of its member's previous one. */
export const gainOf = ({ clock, previous }: ClockLine) => clock - (previous?.clock ?? 0);
/** How far a receipt's clock is ahead of its send's. */
const leadOf = ({ clock, send }: ClockLine) => clock - send!.clock;
/** Whether a receipt has the clock of its send, or a lower one where the send may be ahead of its message. */
const mayRepeatSend = ({ clock, send }: ClockLine) =>
  clock === send!.clock || (clock < send!.clock && (send!.lateness > 0 || mayShowOtherTick(send!)));

function listTrueKeys<Key extends string>(conditions: Record<Key, boolean>): Key[] {
  return (Object.keys(conditions) as Key[]).filter((key) => conditions[key]);
}

/** Whether a receipt is not ahead of its send, and no clock is ever seen to jump. Late sends would excuse such a plain counter. */
function mayLackMax(lines: readonly ClockLine[], receipts: readonly ClockLine[]): boolean {
  if (receipts.length < MIN_SAMPLE) return false;
  const ticks = lines.filter((line) => line.kind !== 'send' || line === line.broadcast[0]);
  const isCounter = (own: ClockLine[]) => !own.some(({ clock }) => clock > own.length);
  const onlyCounts = [...groupByKey(ticks, ({ owner }) => owner).values()].every(isCounter);
  return receipts.some((one) => leadOf(one) <= 0) && (onlyCounts || receipts.every((one) => gainOf(one) === 1));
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

/** Whether the clock may have moved between the stamping of a message and its line. */
function mayShowOtherTick(send: ClockLine): boolean {
  return send.sameClock.length > 1 || send.followsReceipt || send.listNearby().length > 1;
}
