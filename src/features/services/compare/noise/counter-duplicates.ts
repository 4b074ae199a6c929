import type { KnownNoise, TrialEvent } from '../../../../history/trial-events.js';
import { type CellValue, type ChangedRow, isKeyCell, pathOfCell } from '../state/rows.js';
import { TIME_MASK } from './hide-words.js';
import { nameColumn } from './id-counters.js';
import type { Mask } from './variation.js';

/**
 * Finds a number that a counter has given out twice. Suppose that a member numbers its invoices in memory. A restore does not reset
 * that counter, so equal serial runs store `INV-1`, `INV-2` and `INV-3`, and the column is masked. The mask is needed, because a
 * refused request may use up a number. But it would also hide that two concurrent requests have both stored `INV-7`.
 *
 * A masked column is filled by a counter if the engine's experiments have shown that (`noise`), or if the serial runs show all of this:
 *
 * - Its values differ only in one number, which rises from run to run.
 * - The numbers within each run are consecutive, so none occurs twice.
 * - Some run of two requests has several of them.
 * - During the races, the number rises no faster for each trial than it does for a serial run.
 *
 * Two requests may rightly share a random code or the reading of a clock. A clock that ticks once for each request looks like a counter
 * at first. But a race that differs is followed by a long wait and another serial run, which shows that the clock has jumped.
 */

/** Fewer runs may have rising numbers by chance. */
const MIN_RUNS = 3;

type IsDuplicate = (path: string, value: CellValue) => boolean;

/** What one serial run has stored in one column. */
interface ColumnRun {
  run: TrialEvent;
  values: string[];
}

/** Learns which columns a counter fills. The returned function finds the values that a trial has stored twice in such a column. */
export function learnCounterDuplicates(
  serialRuns: readonly TrialEvent[],
  rowsOf: (trial: TrialEvent) => readonly ChangedRow[],
  mask: Mask,
  noise: KnownNoise,
): (trial: TrialEvent) => IsDuplicate {
  const columns = new Map<string, ColumnRun[]>();
  for (const run of serialRuns.toSorted((a, b) => a.number - b.number))
    for (const [path, values] of groupMaskedValues(rowsOf(run), mask))
      columns.getOrInsertComputed(path, () => []).push({ run, values });
  // `numbered` are the columns that a counter in memory fills. The `holders` of a stored counter are the columns that receive its IDs.
  const holders = new Set(noise.counters.flatMap((counter) => counter.holders.map(({ column }) => column)));
  const rows = holders.size > 0 ? serialRuns.flatMap(rowsOf) : [];
  const keysFromCounters = rows.flatMap((row) =>
    row.cells.flatMap((cell) =>
      isKeyCell(row, cell) && holders.has(nameColumn(row, cell.column)) ? pathOfCell(row, cell) : [],
    ),
  );
  const known = new Set([...noise.numbered, ...keysFromCounters]);
  // A column that refers to a numbered row counts up too, but the rows of one request may share its value.
  const isUnique = (path: string, runs: readonly ColumnRun[]) =>
    known.has(path) ? runs.every(({ values }) => findDuplicates(values).size === 0) : isCounter(runs);
  const counters = new Set([...columns].filter(([path, runs]) => isUnique(path, runs)).map(([path]) => path));

  return (trial) => {
    // A trial with one request has a fault, and a crash may reset the counter.
    if (counters.size === 0 || trial.requests.length < 2) return () => false;
    const duplicates = new Map<string, Set<string>>();
    for (const [path, values] of groupMaskedValues(rowsOf(trial), mask))
      if (counters.has(path)) duplicates.set(path, findDuplicates(values));
    return (path, value) => duplicates.get(path)?.has(String(value)) ?? false;
  };
}

/** Returns the added values that are masked, by the path of their column. A stream is left out, because it may repeat a message. */
function groupMaskedValues(rows: readonly ChangedRow[], mask: Mask): Map<string, string[]> {
  const columns = new Map<string, string[]>();
  for (const row of rows.filter(({ sign, source }) => sign > 0 && source.kind !== 'stream'))
    for (const cell of row.cells) {
      const path = pathOfCell(row, cell);
      const masked = mask(path, cell.value);
      if (masked !== cell.value && masked !== TIME_MASK)
        columns.getOrInsertComputed(path, () => []).push(String(cell.value));
    }
  return columns;
}

function isCounter(runs: readonly ColumnRun[]): boolean {
  if (runs.length < MIN_RUNS || !runs.some(({ run, values }) => run.requests.length > 1 && values.length > 1))
    return false;
  // Bare numbers may be references to new rows. If they come from a counter instead, a control run has shown that.
  if (runs.every(({ values }) => values.every((value) => /^\d+$/.test(value)))) return false;
  const position = findVaryingPart(runs.flatMap(({ values }) => values));
  if (position === undefined) return false;
  const numbersByRun = runs.map(({ values }) =>
    values.map((value) => Number(splitAtNumbers(value)[position])).sort((a, b) => a - b),
  );
  const maxPerRun = Math.max(...runs.map(({ values }) => values.length));

  function continuesPreviousRun(numbers: readonly number[], i: number): boolean {
    if (i === 0) return true;
    const step = numbers[0] - numbersByRun[i - 1].at(-1)!;
    const previous = runs[i - 1].run;
    // Trials and serial runs are numbered together. If runs 4 and 7 follow each other here, and a run stores at most 2 numbers, the counter may
    // have risen by 2 × 3. There is no limit after a run of one request, because other scenarios may have used the members since.
    const maxStep = previous.requests.length > 1 ? maxPerRun * (runs[i].run.number - previous.number) : Infinity;
    return step > 0 && step <= maxStep;
  }

  return numbersByRun.every(areConsecutive) && numbersByRun.every(continuesPreviousRun);
}

function areConsecutive(numbers: readonly number[]): boolean {
  return numbers.every((number, i) => Number.isSafeInteger(number) && number === numbers[0] + i);
}

/** Returns the index of the only part in which the values differ, or undefined if there is not exactly one. */
function findVaryingPart(values: readonly string[]): number | undefined {
  const [first, ...others] = values.map(splitAtNumbers);
  if (others.some(({ length }) => length !== first.length)) return undefined;
  const varying = [...first.keys()].filter((i) => others.some((parts) => parts[i] !== first[i]));
  return varying.length === 1 ? varying[0] : undefined;
}

/** The parts of `INV-7/27` are `INV-`, `7`, `/` and `27`. */
function splitAtNumbers(value: string): string[] {
  return value.match(/\d+|\D+/g) ?? [];
}

function findDuplicates(values: readonly string[]): Set<string> {
  const sorted = values.toSorted();
  return new Set(sorted.filter((value, i) => value === sorted[i + 1]));
}
