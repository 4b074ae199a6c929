import { addIfAbsent, getOrCreate } from '../../src/support/collections.js';
import { type CellValue, type ChangedRow, listNewKeys, pathOfCell } from './rows.js';

/**
 * Learns what varies by itself. The same requests, sent again from the same state, should leave the same values. Each column in
 * which they do not gets the weakest of these masks that makes them agree:
 *
 * 1. Times, and new UUIDs and long numbers, also within a text.
 * 2. New values, such as hashes.
 * 3. All values. Only whether there is one still counts.
 *
 * A value is new unless two runs have it, so the ID of a user that `given` created is still compared. A mask can also hide that
 * a member remembers earlier trials, as with a cached balance. So the values that it hides must look generated.
 */

/** The rows of several runs of the same requests. */
export type Repetitions = readonly (readonly ChangedRow[])[];

export type Mask = (path: string, value: CellValue) => CellValue;

export interface Variation {
  mask: Mask;
  /** The columns that have a mask. */
  varying: string[];
  /** The columns that differ in a way that no mask may hide, and have none. */
  unsteady: string[];
}

const TIME =
  /\d{4}-\d\d-\d\d(?:[T ]\d\d:\d\d[\d:.]*(?:Z| ?[+-]\d\d:?\d*)?)?|\d\d:\d\d:\d\d[\d.]*|(?<![a-z\d])\d{10,}(?:[.-]\d+)?(?![a-z\d])/gi;
const GENERATED_ID = /[\da-f]{8}(?:-[\da-f]{4}){3}-[\da-f]{12}|(?<![\d.])\d{8,9}(?!\d)/gi;
export const ID_MASK = '<id>';
export const TIME_MASK = '<time>';
export const VALUE_MASK = '<generated>';
const LEVELS = [0, 1, 2, 3];

/** `late` are second looks at some of the same runs. They add masks, but nothing in them is unsteady. */
export function learnVariation(settled: readonly Repetitions[], late: readonly Repetitions[] = []): Variation {
  const known = findRecurringValues(settled.flat());
  function maskAt(level: number, value: CellValue): CellValue {
    if (level === 0) return value;
    if (level === 3) return VALUE_MASK;
    const text = String(value);
    if (level === 2) return known.has(text) ? value : VALUE_MASK;
    const masked = text.replace(GENERATED_ID, (id) => (known.has(id) ? id : ID_MASK)).replace(TIME, TIME_MASK);
    return masked === text ? value : masked;
  }

  const levels = new Map<string, number>();
  const unsteady = new Set<string>();
  for (const runs of [...settled, ...late].filter(({ length }) => length > 1)) {
    const areNewKeys = createNewKeyTest(runs);
    for (const [path, lists] of groupByColumn(runs)) {
      const level = LEVELS.find((one) => new Set(lists.map((list) => tally(list, (v) => maskAt(one, v)))).size === 1);
      if (level === 0) continue;
      if (level === 1 || (level !== undefined && looksGenerated(lists)))
        levels.set(path, Math.max(level, levels.get(path) ?? 0));
      else if (level !== undefined && areNewKeys(lists)) levels.set(path, 3);
      else if (settled.includes(runs)) unsteady.add(path);
    }
  }
  return {
    mask: (path, value) => maskAt(levels.get(path) ?? 0, value),
    varying: [...levels.keys()],
    // Two runs may be too few to show what further runs of other requests have shown.
    unsteady: [...unsteady].filter((path) => !levels.has(path)),
  };
}

/** Returns the IDs that a mask has hidden in a value. A short one is left out, because two columns may share it by chance. */
export function listMaskedIds(value: CellValue, masked: CellValue): string[] {
  const text = String(value);
  if (masked === VALUE_MASK) return isToken(text) && text.replace(TIME, '') !== '' ? [text] : [];
  return masked === value ? [] : (text.match(GENERATED_ID) ?? []).filter((id) => !String(masked).includes(id));
}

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

type ColumnValues = { value: CellValue; row: ChangedRow }[];

function groupByColumn(runs: Repetitions): Map<string, ColumnValues[]> {
  const columns = new Map<string, ColumnValues[]>();
  for (const [i, rows] of runs.entries())
    for (const row of rows)
      for (const cell of row.cells)
        getOrCreate(columns, pathOfCell(row, cell), () => runs.map(() => []))[i].push({ value: cell.value, row });
  return columns;
}

function tally(values: ColumnValues, mask: (value: CellValue) => CellValue): string {
  const texts = values.map(({ value, row }) => `${row.sign} ${JSON.stringify(mask(value))}`);
  return (values[0]?.row.source.kind === 'stream' ? [...new Set(texts)] : texts).sort().join();
}

/** A token shows it by its form. A short code must be new in each of three runs, and must not count up or down. */
function looksGenerated(lists: readonly ColumnValues[]): boolean {
  const sets = lists.map((list) => new Set(list.map(({ value }) => String(value))));
  const own = sets.map((values) => [...values].filter((value) => sets.some((other) => !other.has(value))));
  const all = own.flat();
  if (all.length > 0 && all.every(isToken)) return true;
  if (own.length < 3 || own.some(({ length }) => length === 0) || new Set(all).size < all.length) return false;
  const [first, second, third] = own.map(([value]) => Number(value));
  return !(Math.abs(first - 2 * second + third) < 1e-6);
}

/**
 * An ORM may number new rows from a block that it keeps in memory, so their keys count up from run to run. Returns a test of whether
 * a column differs only by such keys, as the key itself and the references to it do.
 */
function createNewKeyTest(runs: Repetitions): (lists: readonly ColumnValues[]) => boolean {
  const newKeys = runs.map((rows) => new Set(listNewKeys(rows)));
  const isInAllRuns = (value: CellValue, lists: readonly ColumnValues[]) =>
    lists.every((list) => list.some((one) => one.value === value));
  return (lists) =>
    lists.length > 2 &&
    lists.every((list, i) => list.every(({ value }) => newKeys[i].has(value) || isInAllRuns(value, lists)));
}

function isToken(text: string): boolean {
  return text.length >= 8 && /\d|[a-z][A-Z].*[a-z][A-Z]/.test(text) && !/^-?\d{1,7}\.\d{1,4}$/.test(text);
}
