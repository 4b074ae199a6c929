/**
 * The tables of all databases of a MySQL or MariaDB server. Triggers cannot log their changes, because the cascades of foreign keys
 * fire none. So the saved state is a copy in this process, in buckets of rows. The server computes a digest of each bucket, and
 * only the buckets that differ are read or rewritten.
 */

import { createRequire } from 'node:module';
import type { Connection } from 'mysql2/promise';
import type { StoreChange } from '../../../history/store-changes.js';
import { getOrCreate } from '../../../support/collections.js';
import {
  guardMysqlTriggers,
  listAutoIncrements,
  listMysqlOmissions,
  listMysqlTables,
  MYSQL_RESTORE_MODE,
  MYSQL_STORE_MARK,
  moveAutoIncrements,
  rewindAutoIncrements,
} from './mysql-schema.js';
import { createTableQueries, type MysqlRow, type MysqlTable, parseMysqlRow } from './mysql-tables.js';
import {
  diffStoredRows,
  MAX_SAVED_BYTES,
  requireWithinLimit,
  type SavePoint,
  type Store,
  StoreError,
} from './store.js';

/**
 * Without the checks of foreign keys, nothing cascades either. MySQL 8 would report cached AUTO_INCREMENT counters. In MariaDB, a
 * saved row may violate a check.
 */
const SESSION_SETTINGS = `SET ${MYSQL_RESTORE_MODE}, ${MYSQL_STORE_MARK}, foreign_key_checks = 0, time_zone = '+00:00',
  autocommit = 1, sql_safe_updates = 0, innodb_lock_wait_timeout = 2, lock_wait_timeout = 2
  /*!80003 , information_schema_stats_expiry = 0 */ /*M!100201 , check_constraint_checks = 0 */`;
const LOCK_WAIT_TIMEOUT = 1205;
const BUCKET_ROWS = 100;
/** Every call scans them all. */
const MAX_SAVED_ROWS = 500_000;

interface SavedTable {
  table: MysqlTable;
  queries: ReturnType<typeof createTableQueries>;
  /** Both by bucket. */
  digests: Map<string, string>;
  rows: Map<string, MysqlRow[]>;
}

/** Both by the quoted names of the tables. Only a mark has counters. */
interface ServerCopy {
  tables: Map<string, SavedTable>;
  counters?: Map<string, string>;
  /** Of any other save, the counters in the range in which they are not now. */
  other?: { counters: Map<string, string>; areMoved: boolean };
}

export function createMysqlStore(url: string): Store {
  let connection: Connection | undefined;
  const stack: ServerCopy[] = [];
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

  /** A table that is created after the save counts as having been empty. */
  async function watchTables(): Promise<void> {
    const saved = getSavedTables();
    const tables = await listMysqlTables(query);
    for (const [id, { table }] of saved)
      if (JSON.stringify(tables.get(id)) !== JSON.stringify(table))
        throw new StoreError(
          `the table ${table.name} was dropped or altered. Change the schema only in "prepare" or "given"`,
        );
    if (tables.size > saved.size) await guardMysqlTriggers(query);
    for (const [id, table] of tables)
      getOrCreate(saved, id, () => ({
        table,
        queries: createTableQueries(table, 1),
        digests: new Map(),
        rows: new Map(),
      }));
  }

  /** Begins a transaction, and returns the buckets that differ from the saved ones. */
  async function findChanges(isolation: string) {
    const tables = [...getSavedTables().values()];
    const statements = [
      `SET TRANSACTION ISOLATION LEVEL ${isolation}`,
      'BEGIN',
      ...tables.map(({ queries }) => queries.digest),
    ];
    const [, , ...results] = await query<[string, string][]>(statements.join(';'));
    return tables.flatMap((one, i) => {
      const digests = new Map(results[i]);
      const buckets = [...new Set([...digests.keys(), ...one.digests.keys()])].filter(
        (key) => digests.get(key) !== one.digests.get(key),
      );
      return buckets.length === 0 ? [] : { one, buckets, digests };
    });
  }

  async function copyTables(): Promise<void> {
    let rowCount = 0;
    let size = 0;
    for (const [id, one] of getSavedTables()) {
      const count = Number((await query(`SELECT COUNT(*) FROM ${id}`))[0]![0]);
      one.queries = createTableQueries(one.table, Math.max(1, Math.ceil(count / BUCKET_ROWS)));
      rowCount += count;
    }
    requireWithinLimit(rowCount, MAX_SAVED_ROWS, 'rows');
    for (const { one, buckets, digests } of await findChanges('REPEATABLE READ')) {
      one.digests = digests;
      for (const [bucket, ...row] of await query<MysqlRow>(one.queries.select(buckets))) {
        getOrCreate(one.rows, bucket!, () => []).push(row);
        size += row.join().length;
      }
      requireWithinLimit(size, MAX_SAVED_BYTES, 'bytes');
    }
    await query('COMMIT');
  }

  async function placeCounters(copy: ServerCopy, unmoved: SavePoint['unmoved']): Promise<void> {
    if (copy.other?.areMoved !== (unmoved !== 'all')) return;
    const counters = await listAutoIncrements(query);
    await rewindAutoIncrements(query, copy.other.counters);
    copy.other = { counters, areMoved: !copy.other.areMoved };
  }

  return {
    async save({ level, isMark, unmoved }) {
      stack[level] = { tables: new Map() };
      await watchTables();
      const counters = await listAutoIncrements(query);
      if (isMark) stack[level].counters = counters;
      else {
        await moveAutoIncrements(query);
        stack[level].other = { counters, areMoved: false };
        await placeCounters(stack[level], unmoved);
      }
      await copyTables();
      return listMysqlOmissions(query);
    },
    async read() {
      await watchTables();
      const changes: StoreChange[] = [];
      for (const { one, buckets } of await findChanges('REPEATABLE READ')) {
        const before = buckets.flatMap((bucket) => one.rows.get(bucket) ?? []);
        const after = (await query<MysqlRow>(one.queries.select(buckets))).map((row) => row.slice(1));
        changes.push(...diffTable(one.table, before, after, url));
      }
      await query('COMMIT');
      return changes;
    },
    async restore({ level, unmoved }) {
      stack.length = level + 1;
      await watchTables();
      // An open transaction would commit into the next trial. This level shows its writes, so that DELETE waits for it.
      for (const { one, buckets } of await findChanges('READ UNCOMMITTED')) {
        await query(one.queries.remove(buckets));
        for (const rows of buckets.map((bucket) => one.rows.get(bucket)))
          if (rows) await query(one.queries.insert(rows));
      }
      await query('COMMIT');
      const { counters } = stack[level]!;
      if (counters !== undefined) await rewindAutoIncrements(query, counters);
      await placeCounters(stack[level]!, unmoved);
    },
    disconnect() {
      connection?.destroy();
      connection = undefined;
    },
  };
}

async function connect(uri: string): Promise<Connection> {
  const mysql: typeof import('mysql2/promise') = createRequire(import.meta.url)('mysql2/promise');
  const connection = await mysql.createConnection({
    uri,
    multipleStatements: true,
    rowsAsArray: true,
    typeCast: (field) => field.string('utf8'),
  });
  // The next query fails too.
  connection.on('error', () => {});
  await connection.query(SESSION_SETTINGS);
  return connection;
}

function diffTable(table: MysqlTable, before: MysqlRow[], after: MysqlRow[], url: string): StoreChange[] {
  const isDefault = table.database === decodeURIComponent(new URL(url).pathname.slice(1));
  const name = isDefault ? table.name : `${table.database}.${table.name}`;
  const primaryKey = table.columns.flatMap((column) => (column.isKey ? column.name : []));
  const parse = (rows: MysqlRow[]) => rows.map((row) => parseMysqlRow(table, row));
  return diffStoredRows(
    { name, kind: 'table', ...(primaryKey.length > 0 && { primaryKey }) },
    parse(before),
    parse(after),
  );
}
