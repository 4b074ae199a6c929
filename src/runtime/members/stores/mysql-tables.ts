/** The SQL that reads and writes the rows of a MySQL table. Every value travels as text that restores it exactly. */

import type { StoredRow } from '../../../history/store-changes.js';
import { fitsDouble } from './store.js';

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
  function formatValue(value: string | null, i: number): string {
    const { type } = columns[i]!;
    if (value === null || NUMBER.test(type)) return `${value}`;
    return BYTES.test(type) ? `x'${value}'` : `'${value.replace(/['\\]/g, '$&$&')}'`;
  }
  return {
    digest: `SELECT ${bucket}, CONCAT(COUNT(*), ' ', SUM(${selectHash(columns)})) FROM ${table} GROUP BY 1`,
    select: (buckets: string[]) =>
      `SELECT ${bucket}, ${columns.map(selectValue)} FROM ${table} WHERE ${bucket} IN (${buckets})`,
    remove: (buckets: string[]) => `DELETE FROM ${table} WHERE ${bucket} IN (${buckets})`,
    insert: (rows: MysqlRow[]) =>
      `INSERT INTO ${table} (${columns.map(({ name }) => quoteMysqlName(name))}) VALUES ${rows.map((row) => `(${row.map(formatValue)})`)}`,
  };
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
