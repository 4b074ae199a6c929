import { parseStoredTime } from '../../src/history/store-changes.js';
import type { TrialEvent } from '../../src/history/trials.js';
import { getOrCreate } from '../../src/support/collections.js';
import { type ChangedRow, pathOfCell } from './rows.js';
import { type Mask, TIME_MASK } from './variation.js';

/**
 * A masked time still counts if it lies in the future, such as the end of a subscription. It is compared as its distance from the
 * start of its trial: two renewals give `<time +60d>`, and a lost one gives `<time +30d>`.
 *
 * Each time of a serial run gets such a label. Any other time takes the label of the nearest of those within the tolerance, so no
 * boundary falls between two similar times. A column with a random jitter keeps the plain mask.
 */

const TOLERANCE_MS = 5 * 60e3;
/** A store may keep whole seconds. */
const ROUNDING_MS = 1000;

interface LabelledTime {
  time: number;
  offset: number;
  label: string;
}

/** `repetitions` are the serial runs, grouped by their requests. Returns the mask of a trial. */
export function learnFutureTimes(
  repetitions: readonly (readonly TrialEvent[])[],
  rowsOf: (trial: TrialEvent) => readonly ChangedRow[],
  mask: Mask,
): (trial: TrialEvent) => Mask {
  const seen = new Map<string, LabelledTime[]>();
  const jittered = new Set<string>();

  function labelTime(path: string, time: number, [start, end]: readonly number[]): LabelledTime {
    const known = seen.get(path) ?? [];
    const offset = time - start;
    const distanceTo = (other: LabelledTime) => (other.time === time ? -1 : Math.abs(other.offset - offset));
    const [nearest] = known
      .filter((one) => distanceTo(one) <= TOLERANCE_MS)
      .sort((a, b) => distanceTo(a) - distanceTo(b));
    const isAhead = time > end && offset > TOLERANCE_MS;
    if (time <= end && nearest?.time !== time) return { time, offset, label: TIME_MASK };
    return { time, offset, label: nearest?.label ?? (isAhead ? `<time +${formatOffset(offset)}>` : TIME_MASK) };
  }

  for (const runs of repetitions.map((all) => all.filter(({ clock }) => clock !== undefined))) {
    const times = runs.map((run) => groupTimes(rowsOf(run), mask));
    for (const [i, run] of runs.entries())
      for (const [path, own] of times[i]) {
        for (const time of own) {
          const labelled = labelTime(path, time, run.clock!);
          const known = getOrCreate(seen, path, () => []);
          if (!known.some((one) => one.time === time)) known.push(labelled);
        }
        if (!agree(times[0].get(path) ?? [], runs[0].clock!, own, run.clock!)) jittered.add(path);
      }
  }

  return ({ clock }) =>
    (path, value) => {
      const masked = mask(path, value);
      const time =
        masked === TIME_MASK && clock !== undefined && !jittered.has(path) ? parseStoredTime(value) : undefined;
      return time === undefined ? masked : labelTime(path, time, clock!).label;
    };
}

/** Returns the masked times of each column, in ascending order. */
function groupTimes(rows: readonly ChangedRow[], mask: Mask): Map<string, number[]> {
  const columns = new Map<string, number[]>();
  for (const row of rows)
    for (const cell of row.cells) {
      const path = pathOfCell(row, cell);
      const time = mask(path, cell.value) === TIME_MASK ? parseStoredTime(cell.value) : undefined;
      if (time !== undefined) getOrCreate(columns, path, () => []).push(time);
    }
  for (const times of columns.values()) times.sort((a, b) => a - b);
  return columns;
}

/** Two runs often fall within the tolerance despite a jitter. So their future times must agree as exactly as their lengths allow. */
function agree(
  times: readonly number[],
  [start, end]: readonly number[],
  others: readonly number[],
  [otherStart, otherEnd]: readonly number[],
): boolean {
  const ahead = times.filter((time) => time > end && !others.includes(time));
  const otherAhead = others.filter((time) => time > otherEnd && !times.includes(time));
  return (
    ahead.length === otherAhead.length &&
    ahead.every((time, i) => {
      const shift = otherAhead[i] - time;
      return shift > otherStart - end - ROUNDING_MS && shift < otherEnd - start + ROUNDING_MS;
    })
  );
}

function formatOffset(ms: number): string {
  const minutes = Math.round(ms / 60e3);
  if (minutes % 1440 === 0) return `${minutes / 1440}d`;
  return minutes % 60 === 0 ? `${minutes / 60}h` : `${minutes}m`;
}
