import { addIfAbsent, getOrCreate } from '../../../src/support/collections.js';
import { type CellValue, type ChangedRow, listNewKeys, pathOfCell } from '../state/rows.js';

/**
 * Learns the masks. The same requests, sent again from the same state, should leave the same values, but a booking gets
 * a new ID and a new time in each run. A mask replaces such a value by a constant, so that `ticket-12345678` becomes
 * `ticket-<id>`. Each column that differs between equal runs gets the weakest of these masks that makes the runs agree:
 *
 * 1. Hide times, new UUIDs and new long numbers, also within a text.
 * 2. Hide new values entirely, such as hashes.
 * 3. Hide all values, so that it only counts whether the column has one.
 *
 * A value is new unless two runs have it, in which case it is `recurring`. So the ID of a user that the setup (`given`) created is
 * still compared.
 *
 * A strong mask could also hide that a member remembers earlier runs, as with a cached balance that goes 90, 80, 70. So
 * the second and third masks are used only for values that look generated, and for the keys of new rows. Any other column that differs
 * is reported as unsteady, which means that equal runs disagree on it. A path names a column with its table, as in `bookings.ticket`.
 */

/** The rows of several runs of the same requests. */
export type Repetitions = readonly (readonly ChangedRow[])[];

/** Returns a value of the column `path` as it is compared. */
export type Mask = (path: string, value: CellValue) => CellValue;

export interface Variation {
  mask: Mask;
  /** The columns that have a mask. */
  varying: string[];
  /** The columns that differ in a way that no mask may hide, and have none. */
  unsteady: string[];
}

/** Matches a date with an optional time, a time of day, or a Unix timestamp. */
const TIME =
  /\d{4}-\d\d-\d\d(?:[T ]\d\d:\d\d[\d:.]*(?:Z| ?[+-]\d\d:?\d*)?)?|\d\d:\d\d:\d\d[\d.]*|(?<![a-z\d])\d{10,}(?:[.-]\d+)?(?![a-z\d])/gi;
/** Matches a UUID, or a number of eight or nine digits. Before the trials, the databases' ID counters are raised to eight digits. */
const GENERATED_ID = /[\da-f]{8}(?:-[\da-f]{4}){3}-[\da-f]{12}|(?<![\d.])\d{8,9}(?!\d)/gi;
export const ID_MASK = '<id>';
export const TIME_MASK = '<time>';
export const VALUE_MASK = '<generated>';

/** The masks 1 to 3 of the list above. They must stay in this order, because `findWeakestLevel` takes the first that fits. */
const MASK_LEVEL = { none: 0, timesAndIds: 1, newValues: 2, allValues: 3 };

/**
 * Chooses the mask of each column. If different requests need different masks for one column, it gets the strongest.
 *
 * Each element of `settled` has the runs of one order of requests. `late` has further observations of some of those runs, after a
 * long wait. They may add masks, but never make a column unsteady.
 */
export function learnVariation(settled: readonly Repetitions[], late: readonly Repetitions[] = []): Variation {
  const recurring = findRecurringValues(settled.flat());
  const levels = new Map<string, number>();
  const unsteady = new Set<string>();
  for (const runs of [...settled, ...late].filter(({ length }) => length > 1)) {
    const areNewKeys = createNewKeyTest(runs);
    for (const [path, valuesByRun] of groupByColumn(runs)) {
      // The level is `none` if the column needs no mask, and undefined if no mask makes it agree.
      const level = findWeakestLevel(valuesByRun, recurring);
      if (level === MASK_LEVEL.none) continue;
      if (level === MASK_LEVEL.timesAndIds || (level !== undefined && looksGenerated(valuesByRun)))
        levels.set(path, Math.max(level, levels.get(path) ?? MASK_LEVEL.none));
      // Keys that count up from run to run do not look generated, but they must be hidden too.
      else if (level !== undefined && areNewKeys(valuesByRun)) levels.set(path, MASK_LEVEL.allValues);
      else if (settled.includes(runs)) unsteady.add(path);
    }
  }
  return {
    mask: (path, value) => applyMask(levels.get(path) ?? MASK_LEVEL.none, value, recurring),
    varying: [...levels.keys()],
    // Two runs may be too few to show that a value is generated, so a mask that other requests have justified takes precedence.
    unsteady: [...unsteady].filter((path) => !levels.has(path)),
  };
}

function applyMask(level: number, value: CellValue, recurring: ReadonlySet<string>): CellValue {
  if (level === MASK_LEVEL.none) return value;
  if (level === MASK_LEVEL.allValues) return VALUE_MASK;
  const text = String(value);
  if (level === MASK_LEVEL.newValues) return recurring.has(text) ? value : VALUE_MASK;
  const masked = text.replace(GENERATED_ID, (id) => (recurring.has(id) ? id : ID_MASK)).replace(TIME, TIME_MASK);
  return masked === text ? value : masked;
}

/** Returns the weakest mask with which a column is equal in all runs. There is none if their numbers of values differ. */
function findWeakestLevel(valuesByRun: readonly ColumnValues[], recurring: ReadonlySet<string>): number | undefined {
  return Object.values(MASK_LEVEL).find((level) => {
    const texts = valuesByRun.map((values) => serializeColumn(values, (value) => applyMask(level, value, recurring)));
    return new Set(texts).size === 1;
  });
}

/** Returns the IDs that a mask has hidden in a value. A short one is left out, because two columns may share it by chance. */
export function listMaskedIds(value: CellValue, masked: CellValue): string[] {
  const text = String(value);
  if (masked === VALUE_MASK) return isToken(text) && text.replace(TIME, '') !== '' ? [text] : [];
  return masked === value ? [] : (text.match(GENERATED_ID) ?? []).filter((id) => !String(masked).includes(id));
}

/** Returns the values, and the IDs within values, that occur in at least two runs. */
function findRecurringValues(runs: Repetitions): Set<string> {
  const seen = new Set<string>();
  const recurring = new Set<string>();
  for (const rows of runs) {
    const texts = rows.flatMap(({ cells }) => cells.map(({ value }) => String(value)));
    for (const text of new Set([...texts, ...texts.flatMap((one) => one.match(GENERATED_ID) ?? [])]))
      if (!addIfAbsent(seen, text)) recurring.add(text);
  }
  return recurring;
}

/** The values of one column in one run. */
type ColumnValues = { value: CellValue; row: ChangedRow }[];

function groupByColumn(runs: Repetitions): Map<string, ColumnValues[]> {
  const columns = new Map<string, ColumnValues[]>();
  for (const [i, rows] of runs.entries())
    for (const row of rows)
      for (const cell of row.cells)
        getOrCreate(columns, pathOfCell(row, cell), () => runs.map(() => []))[i].push({ value: cell.value, row });
  return columns;
}

/** The order of rows does not count, and neither do duplicates in a stream. */
function serializeColumn(values: ColumnValues, mask: (value: CellValue) => CellValue): string {
  const texts = values.map(({ value, row }) => `${row.sign} ${JSON.stringify(mask(value))}`);
  return (values[0]?.row.source.kind === 'stream' ? [...new Set(texts)] : texts).sort().join();
}

/**
 * Returns whether the values that differ between the runs look random. A long token does so by its form. A short code, such as a PIN,
 * must be new in each of at least three runs, and must not change in equal steps as a counter or a balance does (90, 80, 70).
 */
function looksGenerated(valuesByRun: readonly ColumnValues[]): boolean {
  const sets = valuesByRun.map((values) => new Set(values.map(({ value }) => String(value))));
  const differingByRun = sets.map((values) => [...values].filter((value) => sets.some((other) => !other.has(value))));
  const differing = differingByRun.flat();
  if (differing.length > 0 && differing.every(isToken)) return true;
  const isNewInEachRun =
    differingByRun.every(({ length }) => length > 0) && new Set(differing).size === differing.length;
  if (differingByRun.length < 3 || !isNewInEachRun) return false;
  const [first, second, third] = differingByRun.map(([value]) => Number(value));
  // This is the difference between the two steps, with a margin for rounding. It is NaN for texts, which thus count as generated.
  const hasEqualSteps = Math.abs(first - 2 * second + third) < 1e-6;
  return !hasEqualSteps;
}

/**
 * An ORM may number new rows from a block that it keeps in memory, so their keys count up from run to run. Returns a test of whether
 * a column differs only by such keys, as the key itself and the references to it do.
 */
function createNewKeyTest(runs: Repetitions): (valuesByRun: readonly ColumnValues[]) => boolean {
  const newKeys = runs.map((rows) => new Set(listNewKeys(rows)));
  const isInAllRuns = (value: CellValue, valuesByRun: readonly ColumnValues[]) =>
    valuesByRun.every((list) => list.some((one) => one.value === value));
  return (valuesByRun) =>
    valuesByRun.length > 2 &&
    valuesByRun.every((list, i) => list.every(({ value }) => newKeys[i].has(value) || isInAllRuns(value, valuesByRun)));
}

/** A token is long, and has a digit or changes its case repeatedly. An amount such as `12345.67` is not one. */
function isToken(text: string): boolean {
  return text.length >= 8 && /\d|[a-z][A-Z].*[a-z][A-Z]/.test(text) && !/^-?\d{1,7}\.\d{1,4}$/.test(text);
}
