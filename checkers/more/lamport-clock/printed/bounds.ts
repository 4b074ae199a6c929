import { leastStampOf } from './ignored-clocks.js';
import { type ClockLine, hasClock, isTick } from './lines.js';
import type { ClockStyle } from './styles.js';

/**
 * Tests lines against the clock condition, in one style. Each line gives a lower bound on its member's clock from then on, and
 * must respect the bounds of the lines that certainly precede its action.
 */

/** The least value that a clock may have, and the line that shows it. */
interface Bound {
  min: number;
  cause: ClockLine;
  /** 1 if the next timestamp must be higher. A reply may share the tick of a receipt, but not that of another send. */
  tick?: number;
  /** Set if the bound is the timestamp of the message that `cause` receives. */
  isReceived?: boolean;
}

export interface ClockProblem extends Bound {
  line: ClockLine;
}

/**
 * Returns the lines whose clocks are too low. `ticks` are the kinds of local event that must increment the clock.
 *
 * A style says which value a line shows. Suppose that p1 prints "send 5", and p2 prints "recv 5" for that message. If receipts show
 * the clock `after` the message, that is a problem, because it must be at least 6. If they show the timestamp of the `message`, or
 * the clock when it is `merged` but not yet incremented, the line is right, and p2's bound becomes 6.
 */
export function findClockProblems(lines: readonly ClockLine[], style: ClockStyle, ticks: readonly string[]) {
  const problems: ClockProblem[] = [];
  /** The rising bounds of each incarnation. */
  const timelines = new Map<string, Bound[]>();
  const showsMerges = (style.recv === 'after' || style.recv === 'merged') && lines.every(hasClock);

  /** Returns the highest bound that certainly held at the line's action, or `lateness` ns before that. */
  function boundBefore({ owner, isPrinted, notBefore }: ClockLine, lateness = 0): Bound | undefined {
    const isInOrder = !isPrinted || (!style.hasRaces && lateness === 0);
    return timelines.get(owner)?.findLast(({ cause }) => isInOrder || cause.time < notBefore - lateness);
  }

  function requireAtLeast(line: ClockLine, bound: Bound | undefined, tick = 0): void {
    if (bound !== undefined && line.clock < bound.min + tick && problems.at(-1)?.line !== line)
      problems.push({ ...bound, min: bound.min + tick, line });
  }

  function raiseBound(bound: Bound): void {
    const timeline = timelines.getOrInsertComputed(bound.cause.owner, () => [bound]);
    const { min, tick = 0 } = timeline.at(-1)!;
    if (bound.min >= min + tick) timeline.push(bound);
  }

  function onSend(line: ClockLine): void {
    // A program may sleep between stamping a message and printing it, so there is a bound for each of the two moments.
    const now = boundBefore(line);
    const stamped = boundBefore(line, line.lateness);
    if (style.send === 'current') {
      requireAtLeast(line, now);
      requireAtLeast(line, stamped, stamped?.tick);
    } else if (style.send === 'late' && line.isPrinted && now && line.clock < now.min && !repeatsTick(line)) {
      // Otherwise the receipts show that their messages were merged.
      if (!showsMerges) requireAtLeast(line, stamped);
    } else requireAtLeast(line, now, now?.tick);
    raiseBound({ min: line.clock, cause: line, tick: Number(style.send !== 'before') });
  }

  function onReceipt(line: ClockLine): void {
    const { clock, send } = line;
    const isOwnClock = hasClock(line) && style.recv !== 'message';
    if (isOwnClock) {
      requireAtLeast(line, boundBefore(line), Number(style.recv === 'after' && line.isPrinted));
      raiseBound({ min: clock + Number(style.recv !== 'after'), cause: line });
    }
    if (send === undefined) return;
    // Find the least timestamp that the message may have had. The line of its send need not show exactly that.
    const mayBeAhead = style.send === 'current' && (send.lateness > 0 || style.hasRaces);
    const stamp = mayBeAhead ? Math.min(send.clock, leastStampOf(send)) : send.clock + Number(style.send === 'before');
    const received = { min: stamp - Number(mayBeAhead && send.broadcast.length > 1), cause: line, isReceived: true };
    if (style.recv !== 'before') requireAtLeast(line, received, Number(style.recv === 'after'));
    if (!hasClock(line) || style.recv === 'before') raiseBound({ ...received, min: received.min + 1 });
    else if (!isOwnClock) raiseBound({ ...received, min: clock + 1 });
  }

  for (const line of lines.filter(isTick)) {
    if (line.kind === 'send') onSend(line);
    else if (line.kind === 'recv') onReceipt(line);
    else {
      const bound = boundBefore(line);
      const mustTick = ticks.includes(line.kind);
      // 1 if the line shows the clock before the event's own increment.
      const unshown = Number(mustTick && line.isPrinted && style.hasEarlyEvents === true);
      if (mustTick) requireAtLeast(line, bound, (bound?.tick ?? 0) - unshown);
      // A line such as "entering with <3, 1>" quotes the timestamp of a request.
      else if (!line.isPrinted || !repeatsTick(line)) requireAtLeast(line, bound);
      raiseBound({ min: line.clock + unshown, cause: line, tick: Number(mustTick) });
    }
  }
  return problems;
}

/** Whether an earlier send or local event of the member has the line's clock. */
function repeatsTick({ sameClock, row }: ClockLine): boolean {
  return sameClock.some((other) => other.row < row && other.kind !== 'recv');
}
