import { getOrCreate } from '../../../src/support/collections.js';
import { firstAbove } from '../../../src/support/numbers.js';
import { type ClockLine, hasClock } from './lines.js';
import type { ClockStyle } from './styles.js';

/**
 * Tests lines against the clock condition, in one style. Each line gives a lower bound on its member's clock from then on, and
 * must respect the bounds of the lines that certainly precede its action.
 */

/** The least value that a clock may have, and the line that shows it. */
interface Bound {
  min: number;
  cause: ClockLine;
  /** Set if the bound is the timestamp of the message that `cause` receives. */
  isReceived?: boolean;
}

export interface ClockProblem extends Bound {
  line: ClockLine;
}

export interface StyleFit {
  style: ClockStyle;
  problems: ClockProblem[];
  /** The sends that are behind their member's clock, and may have been stamped earlier. */
  lateSends: ClockLine[];
}

/** Bounds on a member's clock and on its next timestamp. A reply may share the tick of the receipt that it answers, but not that of another send. */
type Bounds = Partial<Record<'clock' | 'stamp', Bound | undefined>>;

export function fitClockStyle(lines: readonly ClockLine[], style: ClockStyle, ticks: readonly string[]): StyleFit {
  const fit: StyleFit = { style, problems: [], lateSends: [] };
  const timelines = new Map<string, { times: number[]; bounds: Bounds[] }>();
  const timelineOf = ({ owner }: ClockLine) => getOrCreate(timelines, owner, () => ({ times: [], bounds: [] }));
  /** The least timestamp that each message may have had. */
  const stamps = new Map<ClockLine | undefined, number>();
  const showsMerges = (style.recv === 'after' || style.recv === 'merged') && lines.every(hasClock);

  function boundsBefore(line: ClockLine, lateness = 0): Bounds {
    const { times, bounds } = timelineOf(line);
    const isInOrder = !line.isPrinted || (!style.hasRaces && lateness === 0);
    return bounds[(isInOrder ? times.length : firstAbove(times, line.notBefore - lateness - 1)) - 1] ?? {};
  }

  function expect(line: ClockLine, bound: Bound | undefined, tick = 0): void {
    if (bound !== undefined && line.clock < bound.min + tick && fit.problems.at(-1)?.line !== line)
      fit.problems.push({ ...bound, min: bound.min + tick, line });
  }

  function raise(bound: Bound, tick = 0): void {
    const { times, bounds } = timelineOf(bound.cause);
    const { clock, stamp } = bounds.at(-1) ?? {};
    const higher = (old: Bound | undefined, min: number) => (old && old.min > min ? old : { ...bound, min });
    times.push(bound.cause.time);
    bounds.push({ clock: higher(clock, bound.min), stamp: higher(stamp, bound.min + tick) });
  }

  const receiptClocks = new Map(lines.map(({ send, clock }) => [send, clock]));
  const hasHighestReceipt = (send: ClockLine) =>
    send.broadcast.every((other) => receiptClocks.get(other)! <= receiptClocks.get(send)!);

  function onSend(line: ClockLine): void {
    const { clock, broadcast } = line;
    const [now, stamped] = [boundsBefore(line), boundsBefore(line, line.lateness)];
    stamps.set(line, clock + Number(style.send === 'before'));
    if (style.send === 'current' && (line.lateness > 0 || style.hasRaces)) {
      // Other work may have advanced the clock since the stamping. If none has, one line of the broadcast is exact.
      const earlierWork = line.listNearby().filter(({ row }) => row < line.row);
      const isBusy = earlierWork.length > 1 || line.sameClock.length > broadcast.length || line.followsReceipt;
      const isExact = !isBusy && (broadcast.length === 1 || (showsMerges && hasHighestReceipt(line)));
      if (!isExact) stamps.set(line, Math.min(clock, stamped.stamp?.min ?? 0));
    }
    if (broadcast[0] !== line) return;
    if (style.send === 'current') {
      expect(line, now.clock);
      expect(line, stamped.stamp);
    } else if (style.send === 'stamp' && line.isPrinted && clock < (now.clock?.min ?? clock)) {
      fit.lateSends.push(line);
      // Otherwise the receipts show that their messages were merged.
      if (!showsMerges && !repeatsTick(line)) expect(line, stamped.clock);
    } else expect(line, now.stamp);
    raise({ min: clock, cause: line }, Number(style.send !== 'before'));
  }

  function onReceipt(line: ClockLine): void {
    const isOwnClock = hasClock(line) && style.recv !== 'message';
    if (isOwnClock) {
      expect(line, boundsBefore(line).clock, Number(style.recv === 'after' && line.isPrinted));
      raise({ min: line.clock + Number(style.recv !== 'after'), cause: line });
    }
    const stamp = hasClock(line) && !isOwnClock ? line.clock : stamps.get(line.send);
    if (stamp !== undefined && line.send !== undefined && (!isOwnClock || style.recv === 'before'))
      raise({ min: stamp + 1, cause: line, isReceived: true });
  }

  for (const line of lines) {
    if (line.kind === 'send') onSend(line);
    else if (line.kind === 'recv') onReceipt(line);
    else {
      const mustTick = ticks.includes(line.kind);
      // A line such as "entering with <3, 1>" quotes the timestamp of a request.
      if (mustTick || !line.isPrinted || !repeatsTick(line))
        expect(line, boundsBefore(line)[mustTick ? 'stamp' : 'clock']);
      raise({ min: line.clock, cause: line }, Number(mustTick));
    }
  }
  // A receipt may be printed before its send.
  for (const line of style.recv === 'before' ? [] : lines)
    if (line.send !== undefined)
      expect(line, { min: stamps.get(line.send)!, cause: line, isReceived: true }, Number(style.recv === 'after'));
  return fit;
}

/** Whether an earlier send or local event of the member has the line's clock. */
export function repeatsTick({ sameClock, row }: ClockLine): boolean {
  return sameClock.some((other) => other.row < row && other.kind !== 'recv');
}
