/** The store's own connections to a PostgreSQL server, one for each database. Each opens at its first query. */

import { createRequire } from 'node:module';
import { POSTGRES_REFUSAL, POSTGRES_SQL } from './postgres-sql.js';
import { StoreError } from './store.js';

/** The lock timeout is below deadlock_timeout, so in a deadlock this session gives way, and the service's does not. */
const SESSION_OPTIONS = `-c lock_timeout=500ms -c statement_timeout=0 -c session_replication_role=replica -c jit=off
  -c synchronous_commit=local -c default_transaction_isolation=read\\ committed -c plan_cache_mode=force_generic_plan`;
const LOCK_ATTEMPTS = 4;
const LOCK_NOT_AVAILABLE = '55P03';

/** Stands for the database that the URL names. */
export const DEFAULT_DATABASE = '';

/** The package `pg` has no types. */
interface Client {
  connect(): Promise<void>;
  query<Row>(query: { text: string; values: unknown[]; name?: string }): Promise<{ rows: Row[] }>;
  on(event: 'error', listener: () => void): void;
  end(): Promise<void>;
}

export type PostgresStatement = keyof typeof POSTGRES_SQL;

/** Runs a statement in one database, and returns its rows. */
export type PostgresQuery = <Row>(database: string, name: PostgresStatement, ...values: unknown[]) => Promise<Row[]>;

export function createPostgresConnections(url: string): { query: PostgresQuery; disconnect(): void } {
  const clients = new Map<string, Client>();

  async function connect(database: string): Promise<Client> {
    const address = new URL(url);
    if (database !== DEFAULT_DATABASE) address.pathname = encodeURI(database);
    const pg = createRequire(import.meta.url)('pg');
    const client: Client = new pg.Client({ connectionString: address.href, options: SESSION_OPTIONS, ssl: false });
    // An error without a listener would end this process. The next query reports it.
    client.on('error', () => {});
    await client.connect();
    clients.set(database, client);
    return client;
  }

  async function query<Row>(database: string, name: PostgresStatement, ...values: unknown[]): Promise<Row[]> {
    const client = clients.get(database) ?? (await connect(database));
    for (let attempt = 0; attempt < LOCK_ATTEMPTS; attempt++)
      try {
        // A name makes it a prepared statement, which cannot have several commands.
        return (await client.query<Row>({ text: POSTGRES_SQL[name], values, ...(name !== 'install' && { name }) }))
          .rows;
      } catch (error) {
        const { code, message } = Object(error);
        if (code !== LOCK_NOT_AVAILABLE) throw code === POSTGRES_REFUSAL ? new StoreError(message) : error;
      }
    throw new StoreError('an open transaction holds locks. Check that the service commits or rolls back on every path');
  }

  function disconnect(): void {
    for (const client of clients.values()) client.end().catch(() => {});
    clients.clear();
  }

  return { query, disconnect };
}

/** Runs a statement in each database in turn, and adds the name of the database to each row. */
export async function queryDatabases<Row>(
  query: PostgresQuery,
  databases: readonly string[],
  name: PostgresStatement,
  ...values: unknown[]
): Promise<(Row & { database: string })[]> {
  const rows: (Row & { database: string })[] = [];
  for (const database of databases)
    for (const row of await query<Row>(database, name, ...values)) rows.push({ ...row, database });
  return rows;
}
