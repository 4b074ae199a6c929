import { parseExactJson } from '../../../../history/json/exact-json.js';
import type { StoreChange } from '../../../../history/trial-events.js';
import { isExactNumber } from '../../../../support/exact-numbers.js';
import { generalizeIds } from '../../../clusters/traffic/message-pattern.js';

/**
 * Flattens the changes of stores, the calls to stubs and the replies into rows of plain cells, so that one comparison
 * serves them all. An update of a row is a removed row and an added one. For example, `{id: 7, items: [{price: 5}]}` in
 * the table `orders` has two cells: the column `id`, and the column `items.price` at the position `[0]`.
 *
 * A path is the name of a table, or of a column as in `orders.items.price`. `flattenChanges` and `flattenReply` build the rows, and the
 * other exports are independent helpers that name or filter their parts.
 */

export type CellValue = string | number | boolean;

export interface Cell {
  /** Such as `event.items.price`. */
  column: string;
  /** Its place in the lists on that path, such as `[0]`. */
  position: string;
  value: CellValue;
}

export interface ChangedRow {
  /** Keys that differ only in their IDs form one table, such as `cart:*`. */
  table: string;
  /** Where the row is from: its real `name` such as `cart:7`, its `kind` such as `table`, `key` or `call`, and its `primaryKey`. */
  source: Omit<StoreChange, 'added' | 'removed'>;
  /** 1 if it was added, and -1 if it was removed. */
  sign: number;
  /** A null has no cell. */
  cells: Cell[];
  /** Set for a made-up row which records that rows share an ID that is the key of none of them. */
  isWeakLink?: boolean;
}

/** The column that holds the name of a key of a key-value store. */
export const KEY_COLUMN = '(key)';

/**
 * Returns a row for each removed and each added entry. For example, setting a Redis key is the change
 * `{name: 'cart:7', kind: 'key', removed: [{value: 'a'}], added: [{value: 'b'}]}`. It gives two rows of the table `cart:*`, with the
 * signs -1 and 1. Each has the cell `value`, and the full name `cart:7` in an extra cell, `KEY_COLUMN`.
 */
export function flattenChanges(changes: readonly StoreChange[]): ChangedRow[] {
  return changes.flatMap(({ added, removed, ...source }) => {
    const isKey = source.kind === 'key';
    const table = isKey ? nameKeyTable(source.name) : source.name;
    const toRow = (sign: number) => (row: object) => ({
      table,
      source,
      sign,
      cells: listCells(isKey ? { [KEY_COLUMN]: source.name, ...row } : row),
    });
    return [...removed.map(toRow(-1)), ...added.map(toRow(1))];
  });
}

/** Returns the table of a key, such as `cart:*` for `cart:7`. */
export function nameKeyTable(key: string): string {
  return generalizeIds(key, isIdInKey);
}

/** Returns whether a part of a key's name looks like an ID, an email address or a token. */
function isIdInKey(part: string): boolean {
  return /[\d@]/.test(part) || isRandomName(part);
}

/** Returns a reply as one row. A query need not sort its rows, so the positions are dropped, and the order of a list does not count. */
export function flattenReply(table: string, reply: unknown): ChangedRow {
  const cells = listCells({ reply }).map((cell) => ({ ...cell, position: '' }));
  return { table, source: { name: table, kind: 'table' }, sign: 1, cells };
}

/**
 * Flattens a value, including JSON within a string. A field with a random name, as in a map by ID, gets the column `*`, and its name
 * becomes a value that can be masked. So `{seats: {12345678: 'held'}}` gives `seats.*.(key)` = 12345678 and `seats.*` = held.
 */
function listCells(given: unknown, column = '', position = ''): Cell[] {
  const value = parseEmbeddedJson(given);
  if (value === null || value === undefined) return [];
  // As in a store's rows, a number that a double would round is text.
  if (isExactNumber(value) && typeof value !== 'number') return [{ column, position, value: String(value) }];
  if (typeof value !== 'object') return [{ column, position, value: value as CellValue }];
  if (Array.isArray(value)) return value.flatMap((item, i) => listCells(item, column, `${position}[${i}]`));
  const below = (name: string) => (column === '' ? name : `${column}.${name}`);
  return Object.entries(value).flatMap(([key, field]) =>
    isRandomName(key)
      ? [{ column: below(`*.${KEY_COLUMN}`), position, value: key }, ...listCells(field, below('*'), position)]
      : listCells(field, below(key), position),
  );
}

/** Returns the object or list that a string holds as JSON, or else the value itself. */
export function parseEmbeddedJson(value: unknown): unknown {
  if (typeof value !== 'string' || !/^\s*[[{]/.test(value)) return value;
  try {
    return parseExactJson(value);
  } catch {
    return value;
  }
}

/** Such as `s3_api_key`, whose words are as short as those of a random name. */
const SNAKE_CASE = /^[a-z]+\d{0,3}(?:_[a-z]*\d{0,3})+$/;

/**
 * Returns whether a name looks generated. A name that a person chose consists of a few words and short numbers. A random one, such
 * as `aB3xK9pQ2m`, splits into many words of fewer than 3.5 characters on average, or has a long run of decimal or hex digits.
 */
function isRandomName(name: string): boolean {
  if (SNAKE_CASE.test(name)) return false;
  const words = name.match(/[A-Z]?[a-z]+|[A-Z]+|\d+/g) ?? [];
  const hasManyShortWords = name.length >= 10 && words.length >= 4 && name.length < 3.5 * words.length;
  return hasManyShortWords || /\d{8}|[\da-f]{12}/.test(name);
}

/**
 * Moves IDs from the names of fields into cells, so that they can be masked. If `findId('seats.', 'k7')` returns `k7`, the cell
 * `seats.k7` = held becomes `seats.*.(key)` = k7 and `seats.*` = held. Only the first ID in each column is moved.
 */
export function extractFieldNames(
  row: ChangedRow,
  findId: (parent: string, field: string) => string | undefined,
): ChangedRow {
  const names = new Map<string, Cell>();
  const cells = row.cells.map((cell) => {
    const fields = cell.column.split('.');
    let parent = '';
    for (const [i, field] of fields.entries()) {
      const id = field === '*' || field === KEY_COLUMN ? undefined : findId(parent, field);
      if (id !== undefined) {
        names.set(parent + field, { column: `${parent}*.${KEY_COLUMN}`, position: '', value: id });
        return { ...cell, column: fields.with(i, '*').join('.') };
      }
      parent += `${field}.`;
    }
    return cell;
  });
  return names.size === 0 ? row : { ...row, cells: [...names.values(), ...cells] };
}

/** Moves each name of a field that has a digit into a cell, because it may be an ID from a counter. */
export function extractNumberedFields(row: ChangedRow): ChangedRow {
  return extractFieldNames(row, (_, field) => (/\d/.test(field) ? field : undefined));
}

/** Returns whether a cell identifies its row: as the name of a key or a field, as a primary key, or as the `id` of a document. */
export function isKeyCell({ source: { primaryKey } }: ChangedRow, { column }: Cell): boolean {
  if (column.endsWith(KEY_COLUMN)) return true;
  return primaryKey === undefined ? /(?:^|\.)_?id$/.test(column) : primaryKey.length === 1 && primaryKey[0] === column;
}

export function pathOfCell({ table }: ChangedRow, { column }: Cell): string {
  return `${table}.${column}`;
}

/** A column has several values if it is within a list. */
export function listColumnValues(cells: readonly Cell[], column: string): CellValue[] {
  return cells.flatMap((cell) => (cell.column === column ? cell.value : []));
}

/** For the row of a call to a stub, returns whether a cell is part of the stub's reply. */
export function isReplyCell({ column }: Cell): boolean {
  return /^reply\b/.test(column);
}

/**
 * Removes tables and columns, and the rows that lose all of their cells. A key is tested both by its own name, such as `cart:7`,
 * and by its table, such as `cart:*`.
 */
export function omitPaths(rows: readonly ChangedRow[], isOmitted: (path: string) => boolean): ChangedRow[] {
  return rows.flatMap((row) => {
    const names = [row.table, row.source.name];
    if (names.some(isOmitted)) return [];
    const cells = row.cells.filter(({ column }) => !names.some((name) => isOmitted(`${name}.${column}`)));
    return cells.length === 0 && row.cells.length > 0 ? [] : { ...row, cells };
  });
}

/** Returns the integer primary keys of the rows that are added, and not merely updated. */
export function listNewKeys(rows: readonly ChangedRow[]): CellValue[] {
  const added = rows.filter(({ sign }) => sign === 1).flatMap(listIntegerKeys);
  const removed = rows.filter(({ sign }) => sign === -1).flatMap(listIntegerKeys);
  const inserted = added.filter(
    ({ table, value }) => !removed.some((old) => old.table === table && old.value === value),
  );
  return inserted.map(({ value }) => value);
}

function listIntegerKeys({ table, source, cells }: ChangedRow): { table: string; value: CellValue }[] {
  const { kind, primaryKey = [] } = source;
  if (kind !== 'table' || primaryKey.length !== 1) return [];
  const keys = cells.filter(({ column, value }) => column === primaryKey[0] && Number.isInteger(value));
  return keys.map(({ value }) => ({ table, value }));
}
