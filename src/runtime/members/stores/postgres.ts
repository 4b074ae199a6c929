import { createRequire } from 'node:module';
import type { StoreChange, StoredRow } from '../../../history/store-changes.js';
import { POSTGRES_REFUSAL, POSTGRES_SQL } from './postgres-sql.js';
import { fitsDouble, MAX_CHANGED_ROWS, type SavePoint, type Store, StoreError, startOfIdRange } from './store.js';

/** The lock timeout is below deadlock_timeout, so in a deadlock this session gives way, and the service's does not. */
const SESSION_OPTIONS = `-c lock_timeout=500ms -c statement_timeout=0 -c session_replication_role=replica -c jit=off
  -c synchronous_commit=local -c default_transaction_isolation=read\\ committed -c plan_cache_mode=force_generic_plan`;
const LOCK_ATTEMPTS = 4;
const LOCK_NOT_AVAILABLE = '55P03';

/** Stands for the database that the URL names. */
const DEFAULT_DATABASE = '';

/** The package `pg` has no types. */
interface Client {
  connect(): Promise<void>;
  query<Row>(query: { text: string; values: unknown[]; name?: string }): Promise<{ rows: Row[] }>;
  on(event: 'error', listener: () => void): void;
  end(): Promise<void>;
}

interface ChangedTable {
  name: string;
  primaryKey: string[] | null;
  /** A negative count means that the row was removed. */
  rows: [json: string, count: number][];
}

interface MovedSequence {
  database: string;
  relation: number;
  isStandalone: boolean;
  isPutBack: boolean;
  /** Its next value in the range in which it is not now. */
  otherNext: string;
}

/** The tables of all databases of a server. postgres-sql.ts explains how their changes are found. */
export function createPostgresStore(url: string): Store {
  const clients = new Map<string, Client>();
  /** The databases of each saved state. The states themselves are in the server. */
  const stack: string[][] = [];
  let movedSequences: MovedSequence[] = [];

  async function connect(database: string): Promise<Client> {
    const address = new URL(url);
    if (database !== DEFAULT_DATABASE) address.pathname = encodeURI(database);
    const pg = createRequire(import.meta.url)('pg');
    const client: Client = new pg.Client({ connectionString: address.href, options: SESSION_OPTIONS, ssl: false });
    // The next query fails too.
    client.on('error', () => {});
    await client.connect();
    clients.set(database, client);
    return client;
  }

  async function query<Row>(database: string, name: keyof typeof POSTGRES_SQL, ...values: unknown[]): Promise<Row[]> {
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

  async function listDatabases(): Promise<string[]> {
    const rows = await query<{ name: string; isDefault: boolean }>(DEFAULT_DATABASE, 'databases');
    return rows.map(({ name, isDefault }) => (isDefault ? DEFAULT_DATABASE : name));
  }

  async function queryEach<Row>(name: keyof typeof POSTGRES_SQL, ...values: unknown[]) {
    const rows: (Row & { database: string })[] = [];
    for (const database of stack.at(-1)!)
      for (const row of await query<Row>(database, name, ...values)) rows.push({ ...row, database });
    return rows;
  }

  async function requireSameDatabases(): Promise<void> {
    if (`${await listDatabases()}` !== `${stack.at(-1)}`)
      throw new StoreError('a database was created or dropped. Do that only in "prepare" or "given"');
  }

  async function moveSequences(isPooledOnly: boolean): Promise<void> {
    const sequences = await queryEach<{ relation: number; isPooled: boolean; isStandalone: boolean }>(
      'movableSequences',
    );
    const moves = sequences.map((sequence, i) => ({ ...sequence, start: startOfIdRange(i, sequences.length) }));
    movedSequences = [];
    for (const database of stack.at(-1)!) {
      const own = moves.filter((move) => move.database === database && (move.isPooled || !isPooledOnly));
      const relations = own.map(({ relation }) => relation);
      const starts = own.map(({ start }) => start);
      for (const { relation, next } of await query<{ relation: number; next: string }>(
        database,
        'moveSequences',
        relations,
        starts,
      )) {
        const { isPooled, isStandalone } = own[relations.indexOf(relation)]!;
        // A client may hold a block of a pooled one, which must not be handed out twice.
        if (!isPooled) movedSequences.push({ database, relation, isStandalone, isPutBack: false, otherNext: next });
      }
    }
  }

  async function placeSequences({ unmoved }: SavePoint): Promise<void> {
    for (const one of movedSequences) {
      const isPutBack = unmoved === 'all' || (unmoved === 'standalone' && one.isStandalone);
      if (isPutBack === one.isPutBack) continue;
      const [row] = await query<{ next: string }>(one.database, 'placeSequence', one.relation, one.otherNext);
      Object.assign(one, { isPutBack, otherNext: row!.next });
    }
  }

  return {
    async save(point) {
      const { level, isMark } = point;
      stack[level] = await listDatabases();
      for (const database of stack[level]) if (!stack[level - 1]?.includes(database)) await query(database, 'install');
      if (level > 0) await queryEach('save', level);
      if (isMark) await queryEach('markSequences', level);
      if (!isMark || level > 0) await moveSequences(isMark);
      await placeSequences(point);
      return (await queryEach<{ phrase: string }>('omissions')).map(({ phrase }) => phrase);
    },
    async read() {
      await requireSameDatabases();
      await queryEach('watch', stack.length - 1);
      return (await queryEach<ChangedTable>('changes', MAX_CHANGED_ROWS + 1)).map(toStoreChange);
    },
    async restore(point) {
      const { level, isMark } = point;
      stack.length = level + 1;
      await requireSameDatabases();
      await queryEach(isMark ? 'rewind' : 'restore', level);
      if (!isMark) await placeSequences(point);
    },
    disconnect() {
      for (const client of clients.values()) client.end().catch(() => {});
      clients.clear();
    },
  };
}

function toStoreChange({ database, name, primaryKey, rows }: ChangedTable & { database: string }): StoreChange {
  const select = (sign: number) =>
    rows.flatMap(([json, count]) => Array.from({ length: sign * count }, () => parseRow(json)));
  return {
    name: database === DEFAULT_DATABASE ? name : `${database}.${name}`,
    kind: 'table',
    ...(primaryKey && { primaryKey }),
    added: select(1),
    removed: select(-1),
  };
}

const STRING_OR_NUMBER = /"[^"\\]*(?:\\.[^"\\]*)*"|-?\d[\d.eE+-]*/g;

function parseRow(json: string): StoredRow {
  return JSON.parse(
    json.replace(STRING_OR_NUMBER, (token) => (token[0] === '"' || fitsDouble(token) ? token : `"${token}"`)),
  );
}
