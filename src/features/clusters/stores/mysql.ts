/**
 * Saves, compares and restores the tables of all databases of a MySQL or MariaDB server.
 *
 * Triggers cannot log the changes, because the cascades of foreign keys fire none. So the saved state is a copy in this process.
 * Each table is divided into buckets of about 100 rows. The server computes a digest of each bucket, and only the buckets whose
 * digests differ from the copy are read or rewritten. If a transfer changes two of 10,000 accounts, at most two buckets are fetched.
 */

import { createRequire } from 'node:module';
import type { Connection } from 'mysql2/promise';
import type { StoreChange } from '../../../history/trial-events.js';
import {
  guardMysqlTriggers,
  listAutoIncrements,
  listMysqlOmissions,
  listMysqlTables,
  MYSQL_RESTORE_MODE,
  MYSQL_STORE_MARK,
  type MysqlQuery,
  moveAutoIncrements,
  rewindAutoIncrements,
} from './mysql-schema.js';
import { createTableQueries, formatMysqlWrite, type MysqlRow, type MysqlTable, parseMysqlRow } from './mysql-tables.js';
import {
  createMissingRowError,
  diffStoredRows,
  MAX_SAVED_BYTES,
  requireWithinLimit,
  type SavePoint,
  type Store,
  StoreError,
} from './store.js';

/**
 * Foreign keys are not checked, so that a restore causes no cascades. MySQL 8 must not cache statistics, or it would report old
 * AUTO_INCREMENT counters. MariaDB must not check constraints, because a saved row may violate one.
 */
const SESSION_SETTINGS = `SET ${MYSQL_RESTORE_MODE}, ${MYSQL_STORE_MARK}, foreign_key_checks = 0, time_zone = '+00:00',
  autocommit = 1, sql_safe_updates = 0, innodb_lock_wait_timeout = 2, lock_wait_timeout = 2
  /*!80003 , information_schema_stats_expiry = 0 */ /*M!100201 , check_constraint_checks = 0 */`;
const LOCK_WAIT_TIMEOUT = 1205;
const BUCKET_ROWS = 100;
/** The server scans all rows for every read and restore. */
const MAX_SAVED_ROWS = 500_000;

interface SavedTable {
  table: MysqlTable;
  queries: ReturnType<typeof createTableQueries>;
  /** The digest of each bucket. */
  digests: Map<string, string>;
  /** The rows of each bucket. */
  rows: Map<string, MysqlRow[]>;
}

/** By the quoted names of the tables. */
type SavedTables = Map<string, SavedTable>;

/** The next AUTO_INCREMENT value of each table, by its quoted name. */
type Counters = Map<string, string>;

interface SavedState {
  tables: SavedTables;
  /** Only a mark has these. Restoring it rewinds the counters to them. */
  markedCounters?: Counters;
  /**
   * Only a plain save has these. It moves each counter to a range of its own, so a counter has two positions. The server has
   * one, and this is the other.
   */
  inactive?: { counters: Counters; areInMovedRange: boolean };
}

export function createMysqlStore(url: string): Store {
  let connection: Connection | undefined;
  const stack: SavedState[] = [];
  const getSavedTables = () => stack.at(-1)!.tables;

  async function query<Row = string[]>(sql: string): Promise<Row[]> {
    connection ??= await connect(url);
    try {
      return (await connection.query(sql))[0] as Row[];
    } catch (error) {
      if (Object(error).errno !== LOCK_WAIT_TIMEOUT) throw error;
      await connection.query('ROLLBACK');
      throw new StoreError(
        'an open transaction holds locks. Check that the service commits or rolls back on every path',
      );
    }
  }

  return {
    async save({ level, isMark, unmoved, idOffset }) {
      const state: SavedState = { tables: new Map() };
      stack[level] = state;
      await followSchema(query, getSavedTables());
      const counters = await listAutoIncrements(query);
      if (isMark) state.markedCounters = counters;
      else {
        await moveAutoIncrements(query, idOffset);
        state.inactive = { counters, areInMovedRange: false };
        await switchCounterRanges(query, state, unmoved);
      }
      await copyTables(query, getSavedTables());
      return listMysqlOmissions(query);
    },
    async read() {
      await followSchema(query, getSavedTables());
      const changes: StoreChange[] = [];
      for (const { saved, buckets } of await beginAndFindChanges(query, getSavedTables(), 'REPEATABLE READ')) {
        const before = buckets.flatMap((bucket) => saved.rows.get(bucket) ?? []);
        // The first column is the bucket.
        const after = (await query<MysqlRow>(saved.queries.select(buckets))).map((row) => row.slice(1));
        changes.push(...diffTable(saved.table, before, after, url));
      }
      await query('COMMIT');
      return changes;
    },
    async write(write) {
      await followSchema(query, getSavedTables());
      const saved = [...getSavedTables().values()].find(({ table }) => nameTable(table, url) === write.name);
      if (saved === undefined) throw createMissingRowError(write.name);
      // Without strict mode, the server would silently cut a value that does not fit its column.
      await query("SET sql_mode = CONCAT(@@sql_mode, ',STRICT_ALL_TABLES')");
      try {
        const { affectedRows } = Object(await query(formatMysqlWrite(saved.table, write)));
        if (affectedRows === 0) throw createMissingRowError(write.name);
      } finally {
        await query(`SET ${MYSQL_RESTORE_MODE}`);
      }
    },
    async restore({ level, unmoved }) {
      stack.length = level + 1;
      const state = stack[level]!;
      await followSchema(query, state.tables);
      await restoreTables(query, state.tables);
      if (state.markedCounters !== undefined) await rewindAutoIncrements(query, state.markedCounters);
      await switchCounterRanges(query, state, unmoved);
    },
    disconnect() {
      connection?.destroy();
      connection = undefined;
    },
  };
}

/** Adds each new table to `saved`, as if it had been empty at the save. Throws StoreError if a saved table was dropped or altered. */
async function followSchema(query: MysqlQuery, saved: SavedTables): Promise<void> {
  const tables = await listMysqlTables(query);
  for (const [id, { table }] of saved)
    if (JSON.stringify(tables.get(id)) !== JSON.stringify(table))
      throw new StoreError(
        `the table ${table.name} was dropped or altered. Change the schema only in "prepare" or "given"`,
      );
  if (tables.size > saved.size) await guardMysqlTriggers(query);
  for (const [id, table] of tables)
    saved.getOrInsertComputed(id, () => ({
      table,
      queries: createTableQueries(table, 1),
      digests: new Map(),
      rows: new Map(),
    }));
}

/** Begins a transaction, which the caller must commit. Returns the tables that differ from their copies, with the buckets that do. */
async function beginAndFindChanges(
  query: MysqlQuery,
  savedTables: SavedTables,
  isolation: 'REPEATABLE READ' | 'READ UNCOMMITTED',
) {
  const tables = [...savedTables.values()];
  const statements = [
    `SET TRANSACTION ISOLATION LEVEL ${isolation}`,
    'BEGIN',
    ...tables.map(({ queries }) => queries.digest),
  ];
  const [_set, _begin, ...digestsByTable] = await query<[bucket: string, digest: string][]>(statements.join(';'));
  return tables.flatMap((saved, i) => {
    const digests = new Map(digestsByTable[i]);
    const allBuckets = new Set([...digests.keys(), ...saved.digests.keys()]);
    const buckets = [...allBuckets].filter((bucket) => digests.get(bucket) !== saved.digests.get(bucket));
    return buckets.length === 0 ? [] : { saved, buckets, digests };
  });
}

/** Fills the copies of the tables. They start empty, so every bucket that has a row counts as changed. */
async function copyTables(query: MysqlQuery, savedTables: SavedTables): Promise<void> {
  let rowCount = 0;
  let size = 0;
  for (const [id, saved] of savedTables) {
    const count = Number((await query(`SELECT COUNT(*) FROM ${id}`))[0]![0]);
    saved.queries = createTableQueries(saved.table, Math.max(1, Math.ceil(count / BUCKET_ROWS)));
    rowCount += count;
  }
  requireWithinLimit(rowCount, MAX_SAVED_ROWS, 'rows');
  for (const { saved, buckets, digests } of await beginAndFindChanges(query, savedTables, 'REPEATABLE READ')) {
    saved.digests = digests;
    for (const [bucket, ...row] of await query<MysqlRow>(saved.queries.select(buckets))) {
      saved.rows.getOrInsertComputed(bucket!, () => []).push(row);
      size += row.join().length;
    }
    requireWithinLimit(size, MAX_SAVED_BYTES, 'bytes');
  }
  await query('COMMIT');
}

async function restoreTables(query: MysqlQuery, savedTables: SavedTables): Promise<void> {
  // An open transaction of the service would commit during the next trial. This isolation level shows its writes, so its buckets
  // count as changed, and deleting them waits until it ends.
  for (const { saved, buckets } of await beginAndFindChanges(query, savedTables, 'READ UNCOMMITTED')) {
    await query(saved.queries.remove(buckets));
    for (const rows of buckets.map((bucket) => saved.rows.get(bucket)))
      if (rows) await query(saved.queries.insert(rows));
  }
  await query('COMMIT');
}

/** Swaps the two positions of the counters, unless the server already has those that `unmoved` asks for. */
async function switchCounterRanges(query: MysqlQuery, state: SavedState, unmoved: SavePoint['unmoved']): Promise<void> {
  const { inactive } = state;
  const needsMovedRange = unmoved !== 'all';
  if (inactive === undefined || inactive.areInMovedRange !== needsMovedRange) return;
  const counters = await listAutoIncrements(query);
  await rewindAutoIncrements(query, inactive.counters);
  state.inactive = { counters, areInMovedRange: !needsMovedRange };
}

async function connect(uri: string): Promise<Connection> {
  const mysql: typeof import('mysql2/promise') = createRequire(import.meta.url)('mysql2/promise');
  const connection = await mysql.createConnection({
    uri,
    multipleStatements: true,
    rowsAsArray: true,
    typeCast: (field) => field.string('utf8'),
  });
  // An error without a listener would end this process. The next query reports it.
  connection.on('error', () => {});
  await connection.query(SESSION_SETTINGS);
  return connection;
}

function nameTable(table: MysqlTable, url: string): string {
  const isDefault = table.database === decodeURIComponent(new URL(url).pathname.slice(1));
  return isDefault ? table.name : `${table.database}.${table.name}`;
}

function diffTable(table: MysqlTable, before: MysqlRow[], after: MysqlRow[], url: string): StoreChange[] {
  const name = nameTable(table, url);
  const primaryKey = table.columns.flatMap((column) => (column.isKey ? column.name : []));
  const parse = (rows: MysqlRow[]) => rows.map((row) => parseMysqlRow(table, row));
  return diffStoredRows(
    { name, kind: 'table', ...(primaryKey.length > 0 && { primaryKey }) },
    parse(before),
    parse(after),
  );
}
