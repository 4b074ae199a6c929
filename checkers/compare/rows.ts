import type { StoreChange } from '../../src/history/store-changes.js';
import { generalizeIds } from '../../src/history/traffic/message-pattern.js';

/** Flattens what stores and replies contain into rows of plain cells, so that one comparison serves them all. */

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
  source: Omit<StoreChange, 'added' | 'removed'>;
  /** 1 if it was added, and -1 if it was removed. */
  sign: number;
  /** A null has no cell. */
  cells: Cell[];
}

/** The cell that has the name of a key. */
export const KEY_COLUMN = '(key)';

export function flattenChanges(changes: readonly StoreChange[]): ChangedRow[] {
  return changes.flatMap(({ added, removed, ...source }) => {
    const isKey = source.kind === 'key';
    const table = isKey ? generalizeIds(source.name, (part) => /[\d@]/.test(part) || isRandomName(part)) : source.name;
    const toRow = (sign: number) => (row: object) => ({
      table,
      source,
      sign,
      cells: listCells(isKey ? { [KEY_COLUMN]: source.name, ...row } : row),
    });
    return [...removed.map(toRow(-1)), ...added.map(toRow(1))];
  });
}

/** The lists in a reply are unordered, because a query need not sort its rows. */
export function flattenReply(table: string, reply: unknown): ChangedRow {
  const cells = listCells({ reply }).map((cell) => ({ ...cell, position: '' }));
  return { table, source: { name: table, kind: 'table' }, sign: 1, cells };
}

function listCells(given: unknown, column = '', position = ''): Cell[] {
  const value = parseEmbeddedJson(given);
  if (value === null || value === undefined) return [];
  if (typeof value !== 'object') return [{ column, position, value: value as CellValue }];
  if (Array.isArray(value)) return value.flatMap((item, i) => listCells(item, column, `${position}[${i}]`));
  const below = (name: string) => (column === '' ? name : `${column}.${name}`);
  return Object.entries(value).flatMap(([key, field]) =>
    isRandomName(key)
      ? [{ column: below(`*.${KEY_COLUMN}`), position, value: key }, ...listCells(field, below('*'), position)]
      : listCells(field, below(key), position),
  );
}

function parseEmbeddedJson(value: unknown): unknown {
  if (typeof value !== 'string' || !/^\s*[[{]/.test(value)) return value;
  try {
    return JSON.parse(value);
  } catch {
    return value;
  }
}

/** Such as `s3_api_key`, whose words are as short as those of a random name. */
const SNAKE_CASE = /^[a-z]+\d{0,3}(?:_[a-z]*\d{0,3})+$/;

/** A name that a person chose consists of a few words and short numbers. */
function isRandomName(name: string): boolean {
  if (SNAKE_CASE.test(name)) return false;
  const words = name.match(/[A-Z]?[a-z]+|[A-Z]+|\d+/g) ?? [];
  return /\d{8}|[\da-f]{12}/.test(name) || (name.length >= 10 && words.length >= 4 && name.length < 3.5 * words.length);
}

export function pathOfCell({ table }: ChangedRow, { column }: Cell): string {
  return `${table}.${column}`;
}

/** Returns the integer primary keys of the rows that are added, and not merely updated. */
export function listNewKeys(rows: readonly ChangedRow[]): CellValue[] {
  const keysOf = (sign: number) =>
    rows.flatMap(({ table, source: { kind, primaryKey = [] }, cells, sign: own }) =>
      own === sign && kind === 'table' && primaryKey.length === 1
        ? cells.flatMap(({ column, value }) =>
            column === primaryKey[0] && Number.isInteger(value) ? { table, value } : [],
          )
        : [],
    );
  const removed = keysOf(-1);
  return keysOf(1).flatMap(({ table, value }) =>
    removed.some((old) => old.table === table && old.value === value) ? [] : value,
  );
}
