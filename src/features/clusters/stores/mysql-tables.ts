/** The SQL that reads and writes the rows of a MySQL table. Every value travels as text that restores it exactly. */

import type { StoredRow } from '../../../history/trial-events.js';
import { fitsDouble, pickChangedColumns, type RowWrite } from './store.js';

export interface MysqlTable {
  database: string;
  name: string;
  /** Generated columns are left out, because the others determine them. */
  columns: { name: string; type: string; isKey: boolean }[];
}

export type MysqlRow = (string | null)[];

export const MYSQL_OWN_SCHEMAS = "('mysql', 'sys', 'information_schema', 'performance_schema')";

const BYTES = /binary|blob|geom|point|linestring|polygon|vector/;
const NUMBER = /^(?:(?:tiny|small|medium|big)?int|decimal|float|double|bit|year)$/;

export function quoteMysqlName(...parts: string[]): string {
  return parts.map((part) => `\`${part.replaceAll('`', '``')}\``).join('.');
}

function selectValue({ name, type }: MysqlTable['columns'][number]): string {
  const column = quoteMysqlName(name);
  if (BYTES.test(type)) return `HEX(${column})`;
  // The text of a FLOAT has only six digits.
  if (type === 'float') return `${column} + 0e0`;
  return type === 'bit' ? `${column} + 0` : column;
}

const quoteText = (text: string) => `'${text.replace(/['\\]/g, '$&$&')}'`;

function formatValue(value: string | null, type: string): string {
  if (value === null || NUMBER.test(type)) return `${value}`;
  return BYTES.test(type) ? `x'${value}'` : quoteText(value);
}

/** CRC32 is linear, so its sum could survive an exchange of values between rows. Hashing its decimal digits again prevents that. */
function selectHash(columns: MysqlTable['columns']): string {
  return `CRC32(CONCAT_WS(',', ${columns.map((column) => `IFNULL(CRC32(${selectValue(column)}), -1)`)}))`;
}

/**
 * The rows are spread over `bucketCount` buckets by a hash of their keys, so that a changed row requires reading only its bucket. Each
 * query returns the bucket in its first column. An array in a template is joined with commas, as SQL needs.
 */
export function createTableQueries({ database, name, columns }: MysqlTable, bucketCount: number) {
  const table = quoteMysqlName(database, name);
  const keys = columns.filter(({ isKey }) => isKey);
  const bucket = bucketCount === 1 ? "'0'" : `${selectHash(keys.length > 0 ? keys : columns)} % ${bucketCount}`;
  const formatRow = (row: MysqlRow) => `(${row.map((value, i) => formatValue(value, columns[i]!.type))})`;
  return {
    digest: `SELECT ${bucket}, CONCAT(COUNT(*), ' ', SUM(${selectHash(columns)})) FROM ${table} GROUP BY 1`,
    select: (buckets: string[]) =>
      `SELECT ${bucket}, ${columns.map(selectValue)} FROM ${table} WHERE ${bucket} IN (${buckets})`,
    remove: (buckets: string[]) => `DELETE FROM ${table} WHERE ${bucket} IN (${buckets})`,
    insert: (rows: MysqlRow[]) =>
      `INSERT INTO ${table} (${columns.map(({ name }) => quoteMysqlName(name))}) VALUES ${rows.map(formatRow)}`,
  };
}

/** Returns the statement for a write. It finds the row by its primary key, or else by all its values. */
export function formatMysqlWrite(table: MysqlTable, write: RowWrite): string {
  const { before, after } = write;
  const { columns } = table;
  if (before === undefined)
    return createTableQueries(table, 1).insert([columns.map(({ name, type }) => serializeValue(after[name], type))]);
  const changed = pickChangedColumns(write);
  // Assigning a column to itself prevents its ON UPDATE CURRENT_TIMESTAMP.
  const assignments = columns.map(({ name, type }) => {
    const column = quoteMysqlName(name);
    return `${column} = ${name in changed ? formatValue(serializeValue(changed[name], type), type) : column}`;
  });
  const keys = columns.filter(({ isKey }) => isKey);
  const conditions = (keys.length > 0 ? keys : columns).map((column) => {
    const text = serializeValue(before[column.name], column.type);
    if (text === null || NUMBER.test(column.type)) return `${selectValue(column)} <=> ${text}`;
    return `CONVERT(${selectValue(column)} USING utf8mb4) COLLATE utf8mb4_bin = ${quoteText(text)}`;
  });
  return `UPDATE ${quoteMysqlName(table.database, table.name)} SET ${assignments} WHERE ${conditions.join(' AND ')} LIMIT 1`;
}

/** The inverse of `parseValue`. */
function serializeValue(value: unknown, type: string): string | null {
  if (value === null || value === undefined) return null;
  const text = typeof value === 'object' ? JSON.stringify(value) : String(value);
  if (BYTES.test(type)) return text.slice('\\x'.length).toUpperCase();
  return type === 'datetime' || type === 'timestamp' ? text.replace('T', ' ') : text;
}

export function parseMysqlRow({ columns }: MysqlTable, row: MysqlRow): StoredRow {
  return Object.fromEntries(columns.map(({ name, type }, i) => [name, parseValue(row[i] ?? null, type)]));
}

function parseValue(text: string | null, type: string): unknown {
  if (text === null) return null;
  if (BYTES.test(type)) return `\\x${text.toLowerCase()}`;
  if (type === 'datetime' || type === 'timestamp') return text.replace(' ', 'T');
  return NUMBER.test(type) && fitsDouble(text) ? Number(text) : text;
}
