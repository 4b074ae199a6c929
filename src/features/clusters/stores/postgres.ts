/**
 * Saves, compares and restores the tables of all databases of a PostgreSQL server. The saved states stay in the server, where triggers
 * log each row that a table gains or loses (postgres-sql.ts). If a trial changes a balance from 10 to 7, the log has the old row
 * with the count -1 and the new one with +1. `read` returns those two rows, and `restore` undoes them.
 */

import type { StoreChange, StoredRow } from '../../../history/trial-events.js';
import {
  createPostgresConnections,
  DEFAULT_DATABASE,
  type PostgresStatement,
  queryDatabases,
} from './postgres-connections.js';
import { createSequenceMover } from './postgres-sequences.js';
import {
  createMissingRowError,
  fitsDouble,
  MAX_CHANGED_ROWS,
  pickChangedColumns,
  type Store,
  StoreError,
} from './store.js';

interface ChangedTable {
  name: string;
  primaryKey: string[] | null;
  /** A negative count means that the row was removed. */
  rows: [json: string, count: number][];
}

export function createPostgresStore(url: string): Store {
  const { query, disconnect } = createPostgresConnections(url);
  const sequences = createSequenceMover(query);
  /** The names of the databases in each saved state. */
  const stack: string[][] = [];

  async function listDatabases(): Promise<string[]> {
    const rows = await query<{ name: string; isDefault: boolean }>(DEFAULT_DATABASE, 'databases');
    return rows.map(({ name, isDefault }) => (isDefault ? DEFAULT_DATABASE : name));
  }

  /** Runs a statement in each database of the top saved state. */
  function queryEach<Row>(name: PostgresStatement, ...values: unknown[]) {
    return queryDatabases<Row>(query, stack.at(-1)!, name, ...values);
  }

  async function requireSameDatabases(): Promise<void> {
    if (`${await listDatabases()}` !== `${stack.at(-1)}`)
      throw new StoreError('a database was created or dropped. Do that only in "prepare" or "given"');
  }

  return {
    async save(point) {
      const { level, isMark, unmoved } = point;
      stack[level] = await listDatabases();
      for (const database of stack[level]) if (!stack[level - 1]?.includes(database)) await query(database, 'install');
      if (level > 0) await queryEach('save', level);
      if (isMark) await queryEach('markSequences', level);
      // A plain save moves all sequences. A mark above the first moves only those of which a client may hold a block of IDs.
      if (!isMark || level > 0) await sequences.move(stack.at(-1)!, point);
      await sequences.switchRanges(unmoved);
      return (await queryEach<{ phrase: string }>('omissions')).map(({ phrase }) => phrase);
    },
    async read() {
      await requireSameDatabases();
      await queryEach('watch', stack.length - 1);
      return (await queryEach<ChangedTable>('changes', MAX_CHANGED_ROWS + 1)).map(toStoreChange);
    },
    async write(write) {
      const { name, before } = write;
      const rows = [before && JSON.stringify(before), JSON.stringify(pickChangedColumns(write))];
      for (const database of stack.at(-1)!) {
        const prefix = prefixOf(database);
        if (!name.startsWith(prefix)) continue;
        const [table] = await query<{ isWritten: boolean }>(database, 'write', name.slice(prefix.length), ...rows);
        if (table?.isWritten) return;
      }
      throw createMissingRowError(name);
    },
    async restore({ level, isMark, unmoved }) {
      stack.length = level + 1;
      await requireSameDatabases();
      if (isMark) await sequences.rememberPositions();
      await queryEach(isMark ? 'rewind' : 'restore', level);
      if (!isMark) await sequences.switchRanges(unmoved);
    },
    disconnect,
  };
}

/** What precedes the names of a database's tables. */
const prefixOf = (database: string) => (database === DEFAULT_DATABASE ? '' : `${database}.`);

function toStoreChange({ database, name, primaryKey, rows }: ChangedTable & { database: string }): StoreChange {
  // A row is listed as often as its count says. A count of the other sign gives a negative length, and so no row.
  const listRows = (sign: number) =>
    rows.flatMap(([json, count]) => Array.from({ length: sign * count }, () => parseRow(json)));
  return {
    name: prefixOf(database) + name,
    kind: 'table',
    ...(primaryKey && { primaryKey }),
    added: listRows(1),
    removed: listRows(-1),
  };
}

const STRING_OR_NUMBER = /"[^"\\]*(?:\\.[^"\\]*)*"|-?\d[\d.eE+-]*/g;

/** A number that would lose digits, such as a large `bigint`, becomes a string. */
function parseRow(json: string): StoredRow {
  return JSON.parse(
    json.replace(STRING_OR_NUMBER, (token) => (token[0] === '"' || fitsDouble(token) ? token : `"${token}"`)),
  );
}
