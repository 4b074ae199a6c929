import type { IdCounter, NumberPlace } from '../../../src/history/trials.js';
import { type Cell, type ChangedRow, extractFieldNames, KEY_COLUMN, pathOfCell } from '../state/rows.js';
import { listWords, splitAtWords } from './words.js';

/**
 * A service may take its IDs from a counter in a store, as with `INCR next-id` and then `SET note:7`. A restore resets that counter, so
 * all equal runs get the same IDs, and nothing reveals them. Yet a crash may skip an ID, and a race may swap two, as with any sequence.
 *
 * The engine recognizes such a counter by an experiment. This file then makes it look like a sequence: it removes the counter from the
 * rows, and replaces each ID that it has given out by one that no other run has. Masks and links treat those like all generated IDs.
 */

/** `runNumber` is the number of the trial or serial run that has changed these rows. */
export function renumberIds(rows: ChangedRow[], counters: readonly IdCounter[], runNumber: number): ChangedRow[] {
  // The leading 9 keeps a new ID from looking like a timestamp.
  const prefixOf = (index: number) => `9${index}${String(runNumber).padStart(6, '0')}`;
  return counters.reduce((current, counter, i) => renumber(current, counter, prefixOf(i)), rows);
}

/** Returns the values of a row's primary key, as one text. */
export function identifyRow({ source: { primaryKey = [] }, cells }: ChangedRow): string {
  return JSON.stringify(cells.flatMap(({ column, value }) => (primaryKey.includes(column) ? value : [])));
}

/** Returns the number within a word such as `17` or `n17`. */
export function readNumberInWord(word = ''): number | undefined {
  const digits = /^\D*(\d+)\D*$/.exec(word)?.[1];
  return digits === undefined ? undefined : Number(digits);
}

function renumber(
  rows: ChangedRow[],
  { name, row: key, place, holders, isAhead }: IdCounter,
  prefix: string,
): ChangedRow[] {
  const isAt = (row: ChangedRow, cell: Cell, { path }: NumberPlace) => pathOfCell(row, cell) === path;
  const versions = rows.filter((row) => row.source.name === name && identifyRow(row) === key);
  const [before = 0, after] = [-1, 1].map((sign) => {
    const row = versions.find((one) => one.sign === sign);
    const cell = row?.cells.find((one) => isAt(row, one, place));
    return cell && readNumberInWord(listWords(cell.value)[place.word]);
  });
  if (after === undefined) return rows;

  function replace(word: string): string {
    const id = readNumberInWord(word) ?? Number.NaN;
    const isGivenOut = isAhead ? id >= before && id < after! : id > before && id <= after!;
    return isGivenOut ? word.replace(/\d+/, prefix + id) : word;
  }

  function replaceInCell(row: ChangedRow, cell: Cell): Cell {
    const words = holders.filter((holder) => isAt(row, cell, holder)).map(({ word }) => 2 * word + 1);
    const text = splitAtWords(cell.value)
      .map((part, i) => (words.includes(i) ? replace(part) : part))
      .join('');
    return text === String(cell.value) ? cell : { ...cell, value: text };
  }

  return rows.flatMap((given) => {
    const isMap = (parent: string) => holders.some(({ path }) => path === `${given.table}.${parent}*.${KEY_COLUMN}`);
    // The old version of a map keeps its older fields, so it needs no change.
    const row = extractFieldNames(given, (parent, field) =>
      isMap(parent) && replace(field) !== field ? field : undefined,
    );
    const cells = row.sign > 0 ? row.cells.map((cell) => replaceInCell(row, cell)) : row.cells;
    if (!versions.includes(given)) return { ...row, cells };
    const others = cells.filter((cell) => !isAt(row, cell, place));
    const identifies = ({ column }: Cell) => column === KEY_COLUMN || row.source.primaryKey?.includes(column);
    return others.every(identifies) ? [] : { ...row, cells: others };
  });
}
