/**
 * Reads the schema of a MySQL server, and prepares it for saving and restoring. The service's triggers are changed so that they do not
 * fire during a restore. Each AUTO_INCREMENT counter can be moved to a range of its own, so that the ID of a new booking is a number such
 * as 20,000,001, which resembles no other value.
 */

import { MYSQL_OWN_SCHEMAS, type MysqlTable, quoteMysqlName } from './mysql-tables.js';
import { StoreError, startOfIdRange } from './store.js';

/** Runs one statement, and returns its rows as text. */
export type MysqlQuery = <Row = string[]>(sql: string) => Promise<Row[]>;

/** A restore must be able to insert whatever a table held, such as the ID 0 or an invalid date. */
export const MYSQL_RESTORE_MODE = "sql_mode = 'NO_AUTO_VALUE_ON_ZERO,ALLOW_INVALID_DATES'";
/**
 * Lets a trigger recognize the store's session. The store runs this text as an assignment, and triggers test it as a condition. A user
 * variable would not do, because a trigger of MySQL may keep the value that it had in another session.
 */
export const MYSQL_STORE_MARK = '@@session.wait_timeout = 2000003';

const IS_USER_SCHEMA = `table_schema NOT IN ${MYSQL_OWN_SCHEMAS}`;

/** Returns the tables by their quoted names. */
export async function listMysqlTables(query: MysqlQuery): Promise<Map<string, MysqlTable>> {
  const names = await query<[string, string]>(`SELECT table_schema, table_name FROM information_schema.tables
    WHERE ${IS_USER_SCHEMA} AND table_type IN ('BASE TABLE', 'SYSTEM VERSIONED') ORDER BY 1, 2`);
  const all = await query<
    [string, string, string, string, string]
  >(`SELECT table_schema, table_name, column_name, data_type, column_key
    FROM information_schema.columns WHERE ${IS_USER_SCHEMA} AND extra NOT LIKE '% GENERATED%' ORDER BY ordinal_position`);
  const byTable = Map.groupBy(all, ([database, table]) => quoteMysqlName(database, table));
  return new Map(
    names.map(([database, name]) => {
      const id = quoteMysqlName(database, name);
      const columns = (byTable.get(id) ?? []).map(([, , name, type, key]) => ({ name, type, isKey: key === 'PRI' }));
      return [id, { database, name, columns }];
    }),
  );
}

/** Returns noun phrases for the data that cannot be compared. */
export async function listMysqlOmissions(query: MysqlQuery): Promise<string[]> {
  const names = await query(
    `SELECT table_name FROM information_schema.tables WHERE ${IS_USER_SCHEMA} AND table_type = 'SYSTEM VERSIONED' ORDER BY 1`,
  );
  return names.map(([name]) => `the history of the table ${name}`);
}

/** No session can switch triggers off, so each is created again, in its order, with a body that skips the session of the store. */
export async function guardMysqlTriggers(query: MysqlQuery): Promise<void> {
  const triggers = await query<[string, string, string]>(`SELECT trigger_schema, trigger_name, event_object_table
    FROM information_schema.triggers WHERE event_object_schema NOT IN ${MYSQL_OWN_SCHEMAS}
      AND action_statement NOT LIKE 'IF NOT (${MYSQL_STORE_MARK})%' ORDER BY action_order`);
  for (const [database, name, table] of triggers) {
    await query(`USE ${quoteMysqlName(database)}`);
    // Unlike information_schema, this keeps the escapes in strings.
    const [, mode, definition] = (await query(`SHOW CREATE TRIGGER ${quoteMysqlName(name)}`))[0]!;
    const guarded = definition!.replace(
      /(\bFOR\s+EACH\s+ROW\b)(.*?)[;\s]*$/is,
      `$1 IF NOT (${MYSQL_STORE_MARK}) THEN $2\n; END IF`,
    );
    // The service must not write while the trigger is missing.
    await query(`LOCK TABLES ${quoteMysqlName(table)} WRITE`);
    await query(`SET sql_mode = '${mode}'; DROP TRIGGER ${quoteMysqlName(name)}`);
    const isGuarded =
      guarded !== definition &&
      (await query(guarded).then(
        () => true,
        () => false,
      ));
    if (!isGuarded) await query(definition!);
    await query(`SET ${MYSQL_RESTORE_MODE}; UNLOCK TABLES`);
    if (!isGuarded)
      throw new StoreError(`the trigger ${name} cannot be suspended. Set "state" to a module of your own`);
  }
}

const AUTO_INCREMENTS = `SELECT table_schema, table_name, auto_increment FROM information_schema.tables
  WHERE ${IS_USER_SCHEMA} AND auto_increment > 0`;

function parseAutoIncrements(rows: string[][]): Map<string, string> {
  return new Map(rows.map(([database, name, next]) => [quoteMysqlName(database!, name!), next!]));
}

/** Returns the next ID of each table, by its quoted name. */
export async function listAutoIncrements(query: MysqlQuery): Promise<Map<string, string>> {
  return parseAutoIncrements(await query(AUTO_INCREMENTS));
}

/**
 * Sets the counters to the values in `marked`, and that of any other table to 1. Only ALTER TABLE lowers a counter, so this waits for
 * every transaction that has read such a table.
 */
export async function rewindAutoIncrements(query: MysqlQuery, marked: ReadonlyMap<string, string>): Promise<void> {
  const targetOf = (table: string) => marked.get(table) ?? '1';
  const listMoved = (counters: Map<string, string>) =>
    [...counters.keys()].filter((table) => counters.get(table) !== targetOf(table));
  const moved = listMoved(await listAutoIncrements(query));
  if (moved.length === 0) return;
  const statements = moved.map((table) => `ALTER TABLE ${table} AUTO_INCREMENT = ${targetOf(table)}`);
  // The server silently chooses a higher value if it finds a higher ID.
  const results = await query<string[][]>([...statements, AUTO_INCREMENTS].join(';'));
  const [left] = listMoved(parseAutoIncrements(results.at(-1)!));
  if (left !== undefined)
    throw new StoreError(`the AUTO_INCREMENT counter of ${left} cannot be rewound. Only a new start restores it`);
}

/** Moves each counter to a range of its own, if its column accepts any integer of 32 bits. */
export async function moveAutoIncrements(query: MysqlQuery, idOffset?: number): Promise<void> {
  const columns = await query<
    [string, string, string]
  >(`SELECT table_schema, table_name, column_name FROM information_schema.columns
    WHERE ${IS_USER_SCHEMA} AND extra LIKE '%auto_increment%' AND data_type IN ('int', 'bigint') ORDER BY 1, 2`);
  const tables = await query<[string, string, string, string]>(`SELECT table_schema, table_name, engine, auto_increment
    FROM information_schema.tables WHERE ${IS_USER_SCHEMA} AND create_options NOT LIKE '%partitioned%'`);
  for (const [i, [database, name, column]] of columns.entries()) {
    const table = quoteMysqlName(database, name);
    const start = startOfIdRange(i, columns.length, idOffset);
    const [, , engine, next] = tables.find((one) => one[0] === database && one[1] === name) ?? [];
    if (engine === undefined || Number(next) >= start) continue;
    // ALTER TABLE waits for every transaction that has read the table, and some drivers leave those open. An insertion that is
    // rolled back moves the counter too, unless a constraint refuses the row.
    const insertion = `BEGIN; REPLACE INTO ${table} (${quoteMysqlName(column)}) VALUES (${start}); ROLLBACK`;
    const hasMoved =
      engine === 'InnoDB' &&
      (await query(insertion).then(
        () => true,
        () => false,
      ));
    if (!hasMoved) await query(`ROLLBACK; ALTER TABLE ${table} AUTO_INCREMENT = ${start + 1}`);
  }
}
