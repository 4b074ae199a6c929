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

export function findClockProblems(lines: readonly ClockLine[], style: ClockStyle, ticks: readonly string[]) {
  const problems: ClockProblem[] = [];
  /** The rising bounds of each incarnation. */
  const timelines = new Map<string, Bound[]>();
  const showsMerges = (style.recv === 'after' || style.recv === 'merged') && lines.every(hasClock);

  function boundBefore({ owner, isPrinted, notBefore }: ClockLine, lateness = 0): Bound | undefined {
    const isInOrder = !isPrinted || (!style.hasRaces && lateness === 0);
    return timelines.get(owner)?.findLast(({ cause }) => isInOrder || cause.time < notBefore - lateness);
  }

  function expect(line: ClockLine, bound: Bound | undefined, tick = 0): void {
    if (bound !== undefined && line.clock < bound.min + tick && problems.at(-1)?.line !== line)
      problems.push({ ...bound, min: bound.min + tick, line });
  }

  function raise(bound: Bound): void {
    const timeline = timelines.getOrInsertComputed(bound.cause.owner, () => [bound]);
    const { min, tick = 0 } = timeline.at(-1)!;
    if (bound.min >= min + tick) timeline.push(bound);
  }

  function onSend(line: ClockLine): void {
    const now = boundBefore(line);
    const stamped = boundBefore(line, line.lateness);
    if (style.send === 'current') {
      expect(line, now);
      expect(line, stamped, stamped?.tick);
    } else if (style.send === 'late' && line.isPrinted && now && line.clock < now.min && !repeatsTick(line)) {
      // Otherwise the receipts show that their messages were merged.
      if (!showsMerges) expect(line, stamped);
    } else expect(line, now, now?.tick);
    raise({ min: line.clock, cause: line, tick: Number(style.send !== 'before') });
  }

  function onReceipt(line: ClockLine): void {
    const { clock, send } = line;
    const isOwnClock = hasClock(line) && style.recv !== 'message';
    if (isOwnClock) {
      expect(line, boundBefore(line), Number(style.recv === 'after' && line.isPrinted));
      raise({ min: clock + Number(style.recv !== 'after'), cause: line });
    }
    if (send === undefined) return;
    const mayBeAhead = style.send === 'current' && (send.lateness > 0 || style.hasRaces);
    const stamp = mayBeAhead ? Math.min(send.clock, leastStampOf(send)) : send.clock + Number(style.send === 'before');
    const received = { min: stamp - Number(mayBeAhead && send.broadcast.length > 1), cause: line, isReceived: true };
    if (style.recv !== 'before') expect(line, received, Number(style.recv === 'after'));
    if (!hasClock(line) || style.recv === 'before') raise({ ...received, min: received.min + 1 });
    else if (!isOwnClock) raise({ ...received, min: clock + 1 });
  }

  for (const line of lines.filter(isTick)) {
    if (line.kind === 'send') onSend(line);
    else if (line.kind === 'recv') onReceipt(line);
    else {
      const bound = boundBefore(line);
      const mustTick = ticks.includes(line.kind);
      const unshown = Number(mustTick && line.isPrinted && style.hasEarlyEvents === true);
      if (mustTick) expect(line, bound, (bound?.tick ?? 0) - unshown);
      // A line such as "entering with <3, 1>" quotes the timestamp of a request.
      else if (!line.isPrinted || !repeatsTick(line)) expect(line, bound);
      raise({ min: line.clock + unshown, cause: line, tick: Number(mustTick) });
    }
  }
  return problems;
}

/** Whether an earlier send or local event of the member has the line's clock. */
function repeatsTick({ sameClock, row }: ClockLine): boolean {
  return sameClock.some((other) => other.row < row && other.kind !== 'recv');
}
