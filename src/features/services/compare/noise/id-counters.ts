import type { IdCounter } from '../../../../history/trial-events.js';
import {
  type Cell,
  type ChangedRow,
  extractFieldNames,
  extractNumberedFields,
  KEY_COLUMN,
  nameKeyTable,
} from '../state/rows.js';
import { indexOfWord, listWords, splitAtWords } from './words.js';

/**
 * A service may take its IDs from a counter in a store, as with `INCR next-id` and then `SET note:7`. A restore resets that counter, so
 * all equal runs get the same IDs, and nothing reveals them. Yet a crash may skip an ID, and a race may swap two, as with any sequence.
 *
 * The engine recognizes such a counter by an experiment, which also finds its *holders*: the places where its IDs are stored. This file
 * then makes it look like a sequence. It removes the counter from the rows, and gives each new ID a prefix that no other run has, so that
 * `note:7` becomes `note:n0r00127` in run 12. Masks and links treat such IDs like all generated ones.
 *
 * That counter is `{name: 'next-id', row: '[]', column: 'value', holders: [{column: 'note/2.(key)', word: 1}]}`. `row` is its primary key as
 * JSON. A holder is a column, as `nameColumn` names it, and the index of the word that is the ID. The column `(key)` holds a key's own name.
 * A changed row has the `sign` 1 if the run has added it, and -1 if it has removed it.
 */

/** `runNumber` is the number of the trial or serial run that has changed these rows. */
export function renumberIds(rows: ChangedRow[], counters: readonly IdCounter[], runNumber: number): ChangedRow[] {
  const prefixOf = (index: number) => `n${index}r${String(runNumber).padStart(4, '0')}`;
  return counters.reduce((current, counter, i) => renumber(current, counter, prefixOf(i)), rows);
}

export function isRenumberedId(word: string): boolean {
  return /^n\d+r\d{4}/.test(word);
}

/** Returns the values of a row's primary key, as one text. */
export function identifyRow({ source: { primaryKey = [] }, cells }: ChangedRow): string {
  return JSON.stringify(cells.flatMap(({ column, value }) => (primaryKey.includes(column) ? value : [])));
}

/**
 * Names a column in a way that does not depend on the ID in a key's name, whatever its form. The keys `note:7` and `note:k` both begin with
 * `note` and have two words, so their values are in `note/2.value`.
 */
export function nameColumn({ source, table }: ChangedRow, column: string): string {
  if (source.kind !== 'key') return `${table}.${column}`;
  const words = listWords(source.name);
  // A name with only one word may be the ID itself.
  const firstWord = words.length > 1 ? words[0].replace(/\d+/, '') : '';
  return `${firstWord}/${words.length}.${column}`;
}

function renumber(rows: ChangedRow[], counter: IdCounter, prefix: string): ChangedRow[] {
  const isCounterRow = (row: ChangedRow) => row.source.name === counter.name && identifyRow(row) === counter.row;
  if (!rows.some(isCounterRow)) return rows;
  // An updated row repeats the IDs that it had before.
  const oldIds = new Set(rows.filter(({ sign }) => sign < 0).flatMap((row) => listOldIds(row, counter)));

  function prefixIds(row: ChangedRow, cell: Cell): Cell {
    const parts = splitAtWords(cell.value);
    const place = nameColumn(row, cell.column);
    const indexes = listIdIndexes(place, parts, counter).filter((i) => !oldIds.has(`${place} ${parts[i]}`));
    if (indexes.length === 0) return cell;
    return { ...cell, value: parts.map((part, i) => (indexes.includes(i) ? prefix + part : part)).join('') };
  }

  function prefixRow(given: ChangedRow): ChangedRow {
    // An ID may also be the name of a field, as in `{7: 'hello'}`. This moves it into a cell `*.(key)`, where `prefixIds` finds it.
    const row = extractFieldNames(given, (parent, field) => {
      const place = nameColumn(given, `${parent}*.${KEY_COLUMN}`);
      const isNewId = counter.holders.some((one) => one.column === place) && !oldIds.has(`${place} ${field}`);
      return isNewId && /\d/.test(field) ? field : undefined;
    });
    const cells = row.cells.map((cell) => prefixIds(row, cell));
    const name = cells.find(({ column }) => column === KEY_COLUMN)?.value;
    if (name === undefined || name === row.source.name) return { ...row, cells };
    return { ...row, table: nameKeyTable(String(name)), source: { ...row.source, name: String(name) }, cells };
  }

  return rows.flatMap((row) => {
    const renumbered = row.sign > 0 ? prefixRow(row) : row;
    return isCounterRow(row) ? omitCounter(renumbered, counter) : renumbered;
  });
}

/** Returns the indexes in `parts` that hold IDs. `splitAtWords` has made `parts` from a value, with its words and the text between them. */
function listIdIndexes(place: string, parts: readonly string[], { holders }: IdCounter): number[] {
  const indexes = holders.filter(({ column }) => column === place).map(({ word }) => indexOfWord(word));
  return indexes.filter((i) => i < parts.length);
}

/** Returns each ID in a row, and each name of a field, together with its place. */
function listOldIds(given: ChangedRow, counter: IdCounter): string[] {
  return [given, extractNumberedFields(given)].flatMap((row) =>
    row.cells.flatMap(({ column, value }) => {
      const parts = splitAtWords(value);
      const place = nameColumn(row, column);
      return [value, ...listIdIndexes(place, parts, counter).map((i) => parts[i])].map((id) => `${place} ${id}`);
    }),
  );
}

/** The counter's row stays only if it has other data. */
function omitCounter(row: ChangedRow, counter: IdCounter): ChangedRow[] {
  const cells = row.cells.filter(({ column }) => column !== counter.column);
  const identifies = ({ column }: Cell) => column === KEY_COLUMN || row.source.primaryKey?.includes(column);
  return cells.every(identifies) ? [] : [{ ...row, cells }];
}
