import type { TrialEvent } from '../../../../history/trial-events.js';
import { parseStoredTime } from '../../model/stored-time.js';
import { type ChangedRow, pathOfCell } from '../state/rows.js';
import { TIME_MASK } from './hide-words.js';
import type { Mask } from './variation.js';

/**
 * Stored times are masked, but a time in the future is business data, such as the end of a subscription. It is compared
 * as its offset from the start of its trial: two renewals give `<time +60d>`, and a lost renewal gives `<time +30d>`.
 *
 * Rounding the offsets could put two nearly equal times on different sides of a boundary. Instead, the times of the
 * serial runs get labels first, and any other time takes the label of the nearest of those within five minutes. A
 * column whose future times have a random jitter keeps the plain mask `<time>`.
 *
 * A label is the text that replaces a time, such as `<time +30d>`. A path names a column, such as `users.paid_until`.
 */

const TOLERANCE_MS = 5 * 60e3;
/** A store may keep whole seconds. */
const ROUNDING_MS = 1000;
const MINUTES_PER_DAY = 1440;

/** When a trial began and when its state was read. All times are in ms since 1970. */
type Clock = NonNullable<TrialEvent['clock']>;

interface LabelledTime {
  time: number;
  /** How long after the start of its trial it lies. */
  offset: number;
  label: string;
}

/**
 * Returns a function that gives the mask for one trial. That mask is like `mask`, except that it labels future times instead of
 * hiding them as `<time>`. `repetitions` are the serial runs, grouped by their requests.
 */
export function learnFutureTimes(
  repetitions: readonly (readonly TrialEvent[])[],
  rowsOf: (trial: TrialEvent) => readonly ChangedRow[],
  mask: Mask,
): (trial: TrialEvent) => Mask {
  const knownByPath = new Map<string, LabelledTime[]>();
  const jittered = new Set<string>();
  for (const group of repetitions) {
    const runs = group.flatMap((run) => (run.clock ? { clock: run.clock, times: groupTimes(rowsOf(run), mask) } : []));
    const [first] = runs;
    for (const { clock, times } of runs)
      for (const [path, columnTimes] of times) {
        const known = knownByPath.getOrInsertComputed(path, () => []);
        for (const time of columnTimes)
          if (!known.some((other) => other.time === time)) known.push(labelTime(time, clock, known));
        if (!haveSameOffsets(first.times.get(path) ?? [], first.clock, columnTimes, clock)) jittered.add(path);
      }
  }

  return ({ clock }) =>
    (path, value) => {
      const masked = mask(path, value);
      if (masked !== TIME_MASK || clock === undefined || jittered.has(path)) return masked;
      const time = parseStoredTime(value);
      return time === undefined ? masked : labelTime(time, clock, knownByPath.get(path) ?? []).label;
    };
}

/** Chooses the label of a time that a trial has stored. `known` are the times that the serial runs have stored in that column. */
function labelTime(time: number, [start, end]: Clock, known: readonly LabelledTime[]): LabelledTime {
  const offset = time - start;
  // The very same time, such as one that the setup has stored, keeps its label however late the trial begins.
  const same = known.find((other) => other.time === time);
  if (same !== undefined) return { time, offset, label: same.label };
  // It had passed when the state was read.
  if (time <= end) return { time, offset, label: TIME_MASK };
  const distanceTo = (other: LabelledTime) => Math.abs(other.offset - offset);
  const [nearest] = known.toSorted((a, b) => distanceTo(a) - distanceTo(b));
  if (nearest !== undefined && distanceTo(nearest) <= TOLERANCE_MS) return { time, offset, label: nearest.label };
  return { time, offset, label: offset > TOLERANCE_MS ? `<time +${formatOffset(offset)}>` : TIME_MASK };
}

/** Returns the masked times of each column, in ascending order. */
function groupTimes(rows: readonly ChangedRow[], mask: Mask): Map<string, number[]> {
  const columns = new Map<string, number[]>();
  for (const row of rows)
    for (const cell of row.cells) {
      const path = pathOfCell(row, cell);
      const time = mask(path, cell.value) === TIME_MASK ? parseStoredTime(cell.value) : undefined;
      if (time !== undefined) columns.getOrInsertComputed(path, () => []).push(time);
    }
  for (const times of columns.values()) times.sort((a, b) => a - b);
  return columns;
}

/**
 * Returns whether two runs have stored the same offsets into the future. A jitter is often smaller than the tolerance,
 * so this test is stricter: two times may be only as far apart as two moments within those runs can be. If one run lasts from second
 * 0 to 2 and the other from 10 to 12, their values of "now + 30 days" must be 8 to 12 seconds apart, give or take the rounding.
 */
function haveSameOffsets(
  times: readonly number[],
  [start, end]: Clock,
  others: readonly number[],
  [otherStart, otherEnd]: Clock,
): boolean {
  // A time that both runs have is a fixed date and not an offset, so it is left out.
  const future = times.filter((time) => time > end && !others.includes(time));
  const otherFuture = others.filter((time) => time > otherEnd && !times.includes(time));
  return (
    future.length === otherFuture.length &&
    future.every((time, i) => {
      const shift = otherFuture[i] - time;
      return shift > otherStart - end - ROUNDING_MS && shift < otherEnd - start + ROUNDING_MS;
    })
  );
}

function formatOffset(ms: number): string {
  const minutes = Math.round(ms / 60e3);
  if (minutes % MINUTES_PER_DAY === 0) return `${minutes / MINUTES_PER_DAY}d`;
  return minutes % 60 === 0 ? `${minutes / 60}h` : `${minutes}m`;
}
