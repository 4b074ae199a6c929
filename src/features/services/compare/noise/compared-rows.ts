import type { KnownNoise, TrialEvent } from '../../../../history/trial-events.js';
import { type Cell, type ChangedRow, omitPaths, pathOfCell } from '../state/rows.js';
import type { RunIndex } from '../state/run-index.js';
import { listChangedPaths, subtractStates, toNetState } from '../state/states.js';
import { findDurations, maskDurations } from './durations.js';
import { learnIdBlocks } from './id-blocks.js';
import { learnVariation, type Mask, type Repetitions, VALUE_MASK, type Variation } from './variation.js';
import { indexOfWord, splitAtWords } from './words.js';

/**
 * Learns from the serial runs which of the changed rows can be compared, and which of their values need a mask. For example,
 * a booking adds a row to `bookings`, logs itself in `access_log`, and sends its duration to a metrics stub. Only the row in
 * `bookings` is compared, with masks for its ID and its time.
 */
export interface ComparedRows extends Omit<Variation, 'unsteady'> {
  /** Returns the rows of a trial or a serial run that are compared. `mask` has not been applied to them. */
  rowsOf(trial: TrialEvent): ChangedRow[];
  /** The calls to stubs and the replies of reads, or their fields, that differ between equal runs and are therefore omitted. */
  erratic: string[];
  /** Those of the `varying` columns that grow with the network's delay. */
  durations: string[];
  /** The routes of stubs that the serial runs call, even if `compare.ignore` names them. */
  routes: ReadonlySet<string>;
}

/**
 * First removes the bookkeeping and the counters from which an ORM reserves blocks of IDs, and masks stored durations and random
 * choices. Then learns the other masks from what is left, and finds the calls and replies that differ despite them.
 *
 * `index` groups the serial runs by their requests. Its `settled` runs were read when the background work had ended, the `late` ones
 * after a long wait, and the `slowed` ones had a delayed network. `bookkeeping` names the tables and columns that change without any update.
 */
export function learnComparedRows(
  index: RunIndex,
  readRows: (trial: TrialEvent) => ChangedRow[],
  bookkeeping: ReadonlySet<string>,
): ComparedRows {
  // These are the columns, such as `jobs.elapsed_ms`, whose numbers grow with the network's delay.
  const durations = new Set(
    index.slowed.flatMap((runs) => findDurations(runs, index.find(runs[0].requests), readRows)),
  );
  const omitIdBlocks = learnIdBlocks(index.settled.map((runs) => runs.map(readRows)));

  function readDataRows(trial: TrialEvent): ChangedRow[] {
    const rows = omitPaths(omitIdBlocks(readRows(trial)), (path) => bookkeeping.has(path));
    return maskChoices(maskDurations(rows, durations), index.noise.choices);
  }

  const settled = index.settled.map((runs) => runs.map(readDataRows));
  const late = index.late.map((runs) => runs.map(readDataRows));
  const { mask, listIds, varying } = learnVariation(settled, late, {
    numbered: index.noise.numbered,
    now: index.all[0]?.clock?.[0],
  });
  const erratic = findErraticPaths(settled, mask);
  const calls = index.all.flatMap(({ changes }) => changes.filter(({ kind }) => kind === 'call'));
  const routes = new Set(calls.map(({ name }) => name));
  // After a fault, a service may fetch a token again or raise an alert. So a call on a route that no serial run uses is omitted
  // here, and compensations.ts checks it. The `table` of a call is its route, such as `pay POST /charges`.
  const isOnUnusedRoute = ({ table, source }: ChangedRow) => source.kind === 'call' && !routes.has(table);

  return {
    rowsOf: (trial) =>
      omitPaths(readDataRows(trial), (path) => erratic.has(path)).filter((row) => !isOnUnusedRoute(row)),
    mask,
    listIds,
    varying: [...new Set([...varying, ...durations, ...index.noise.choices.map(({ path }) => path)])],
    durations: [...durations],
    erratic: [...erratic],
    routes,
  };
}

/** Masks what the service picks at random. `{path: 'jobs.note', word: 1}` turns `via eu` into `via <generated>`. */
function maskChoices(rows: ChangedRow[], choices: KnownNoise['choices']): ChangedRow[] {
  if (choices.length === 0) return rows;
  function maskCell(row: ChangedRow, cell: Cell): Cell {
    const own = choices.filter(({ path }) => path === pathOfCell(row, cell));
    if (own.length === 0) return cell;
    if (own.some(({ word }) => word === undefined)) return { ...cell, value: VALUE_MASK };
    const indexes = own.map(({ word }) => indexOfWord(word!));
    const parts = splitAtWords(cell.value).map((part, i) => (indexes.includes(i) ? VALUE_MASK : part));
    return { ...cell, value: parts.join('') };
  }
  return rows.map((row) => ({ ...row, cells: row.cells.map((cell) => maskCell(row, cell)) }));
}

/** Returns whether a row is in a store. The others stand for a call to a stub, or for the reply of a read. */
export function isStoredRow({ source }: ChangedRow): boolean {
  return source.kind !== 'call' && source.kind !== 'answer';
}

/**
 * Returns the calls and replies that differ between equal runs, such as a token that is fetched only once. They depend on the
 * members' memory, which is not restored between runs, so they need not repeat as stored data must.
 */
function findErraticPaths(groups: readonly Repetitions[], mask: Mask): Set<string> {
  const toState = (rows: readonly ChangedRow[]) =>
    toNetState(
      rows.filter((row) => !isStoredRow(row)),
      mask,
    );
  const erratic = new Set<string>();
  for (const [first, ...others] of groups)
    for (const other of others)
      for (const { path } of listChangedPaths(subtractStates(toState(first), toState(other)))) erratic.add(path);
  return erratic;
}
