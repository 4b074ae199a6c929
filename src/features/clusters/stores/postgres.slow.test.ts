import { createRequire } from 'node:module';
import { probeProgram, testUnlessMissing } from '../../../../test/support/external-programs.js';
import { openGroupStore, type StoreServer, startStoreServer } from '../../../../test/support/run/store-servers.js';
import type { CombinedStores } from './stores.js';

const SEARCH = 'for bin in /usr/lib/postgresql/*/bin /usr/pgsql-*/bin; do PATH=$bin:$PATH; done';
const testServer = testUnlessMissing(probeProgram('PostgreSQL', '.', 'sh', '-c', `${SEARCH}; initdb -V`));
const { Client } = createRequire(import.meta.url)('pg');

let server: StoreServer | undefined;
let store: CombinedStores;
const clients: { end(): Promise<void> }[] = [];
const urlOf = (database: string) => `postgresql://postgres@127.0.0.1:${server!.port}/${database}?sslmode=disable`;

async function connect(database = 'postgres') {
  const client = new Client(urlOf(database)).on('error', () => {});
  clients.push(client);
  await client.connect();
  return async (text: string) => [await client.query(text)].flat().at(-1).rows;
}

async function saveSchema(schema: string, method: 'save' | 'mark' = 'save') {
  server ??= await startStoreServer(
    `${SEARCH}; initdb -D data -U postgres -A trust -E UTF8 -N && exec postgres -D data -F -k '' -h 127.0.0.1 -p $PORT`,
  );
  const sql = await connect();
  await sql(`DROP SCHEMA IF EXISTS public, other CASCADE; CREATE SCHEMA public; CREATE SCHEMA other; ${schema}`);
  store = openGroupStore('postgres', urlOf('postgres'));
  await store[method]();
  return sql;
}

afterEach(async () => {
  store?.disconnect();
  await Promise.all(clients.splice(0).map((client) => client.end()));
});
afterAll(() => server?.stop());

// A small table is restored as a whole, and a large one row by row.
for (const size of [3, 1000])
  testServer(`restores every kind of table and column, with ${size} rows`, async () => {
    const sql = await saveSchema(`
      CREATE TYPE mood AS ENUM ('good', 'bad');
      CREATE TABLE "User" (id int GENERATED ALWAYS AS IDENTITY PRIMARY KEY, gone int, t int, twice int GENERATED ALWAYS AS (2 * t) STORED,
        bytes bytea DEFAULT '\\x00ff', moods mood[] DEFAULT '{good,NULL}', big bigint DEFAULT 9007199254740993,
        price numeric DEFAULT 1.50, doc json DEFAULT '{"a":  "\\u0000 1"}', nothing jsonb DEFAULT 'null', at timestamptz DEFAULT '2024-01-02Z');
      ALTER TABLE "User" DROP gone;
      CREATE TABLE other.likes (who int REFERENCES "User" ON DELETE CASCADE);
      CREATE TABLE parts (id int PRIMARY KEY) PARTITION BY RANGE (id);
      CREATE TABLE low PARTITION OF parts FOR VALUES FROM (0) TO (5000);
      CREATE TABLE high PARTITION OF parts DEFAULT;
      INSERT INTO "User" (t) SELECT generate_series(1, ${size});
      INSERT INTO other.likes SELECT id FROM "User", generate_series(1, 2);
      INSERT INTO parts SELECT id FROM "User";
      CREATE FUNCTION refuse() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN RAISE ''fired''; END';
      CREATE TRIGGER usual BEFORE INSERT ON "User" FOR EACH ROW EXECUTE FUNCTION refuse();
      CREATE TRIGGER always BEFORE INSERT ON "User" FOR EACH ROW EXECUTE FUNCTION refuse();
      ALTER TABLE "User" ENABLE ALWAYS TRIGGER always; SET TimeZone = 'Asia/Tokyo'; SET DateStyle = 'SQL, DMY'`);
    const dump = () =>
      sql(
        `${['"User"', 'other.likes', 'parts'].map((name) => `SELECT x::text FROM ${name} x`).join(' UNION ALL ')} ORDER BY 1`,
      );
    const saved = await dump();
    const update =
      'DELETE FROM "User" WHERE id = 1; UPDATE "User" SET t = t WHERE id = 2; UPDATE parts SET id = 6000 WHERE id = 2';
    await sql(update);
    const user = {
      id: 1,
      t: 1,
      twice: 2,
      bytes: '\\x00ff',
      moods: ['good', null],
      big: '9007199254740993',
      price: 1.5,
    };
    const rest = { doc: { a: '\0 1' }, nothing: null, at: '2024-01-02T00:00:00+00:00' };
    expect(await store.read()).toEqual([
      { name: 'User', kind: 'table', primaryKey: ['id'], added: [], removed: [{ ...user, ...rest }] },
      { name: 'other.likes', kind: 'table', added: [], removed: [{ who: 1 }, { who: 1 }] },
      { name: 'parts', kind: 'table', primaryKey: ['id'], added: [{ id: 6000 }], removed: [{ id: 2 }] },
    ]);
    for (const more of [
      'INSERT INTO other.likes VALUES (2), (NULL)',
      'TRUNCATE "User", parts CASCADE; INSERT INTO parts VALUES (3)',
      update,
    ]) {
      await sql(more);
      await store.restore();
      expect([await dump(), await store.read()]).toEqual([saved, []]);
    }
    expect(await sql("SELECT tgenabled FROM pg_trigger WHERE tgname = 'always'")).toEqual([{ tgenabled: 'A' }]);
  });

const SLUG_FUNCTIONS = (schema: string) => `
  CREATE FUNCTION ${schema}.fold(text) RETURNS text LANGUAGE sql IMMUTABLE AS 'SELECT lower($1)';
  CREATE FUNCTION ${schema}.slug(text) RETURNS text LANGUAGE plpgsql IMMUTABLE AS 'BEGIN RETURN fold($1); END';`;

/** Each has a table `t` with the column `n`. */
const VALID_SCHEMAS = {
  'functions that rely on the search path': `${SLUG_FUNCTIONS('public')}
    CREATE DOMAIN title AS text CHECK (slug(VALUE) <> '');
    CREATE TABLE t (n int, a title DEFAULT 'A', b text GENERATED ALWAYS AS (slug(a)) STORED CHECK (slug(b) = b));
    CREATE INDEX ON t (slug(a))`,
  "functions on a connection's own search path": `${SLUG_FUNCTIONS('other')} SET search_path = other;
    CREATE TABLE t (n int, a text DEFAULT 'A'); CREATE INDEX ON t (slug(a))`,
  'rows that are older than a check': `CREATE TABLE t (n int); INSERT INTO t VALUES (-1);
    ALTER TABLE t ADD CHECK (n > 0) NOT VALID, ADD CHECK (n >= 0) NOT VALID`,
  'columns that name objects': `CREATE TABLE t (n int, owner regclass DEFAULT 'pg_class'); INSERT INTO t VALUES (0, 't')`,
  'deferred and exclusion constraints': `CREATE TABLE t (n int PRIMARY KEY DEFERRABLE INITIALLY DEFERRED,
    during int4range, EXCLUDE USING gist (during WITH &&)); INSERT INTO t VALUES (0, '[1,2)')`,
  'row security, a rule and an inheriting table': `CREATE TABLE t (n int); CREATE TABLE child (m int) INHERITS (t);
    INSERT INTO child VALUES (0, 0); ALTER TABLE t ENABLE ROW LEVEL SECURITY, FORCE ROW LEVEL SECURITY;
    CREATE RULE keep AS ON DELETE TO t DO INSTEAD NOTHING`,
  'composite and rarer types': `CREATE TYPE address AS (street text, zip int); CREATE DOMAIN code AS int NOT NULL;
    CREATE TABLE t (n code, home address DEFAULT (NULL, NULL), words tsvector DEFAULT 'a:1', price money DEFAULT 1.5,
      grid int[] DEFAULT '[0:1][1:1]={{1},{2}}', span interval DEFAULT '-1 day 2 hours', ratio float8 DEFAULT 'NaN')`,
};

for (const [name, schema] of Object.entries(VALID_SCHEMAS))
  testServer(`restores a schema with ${name}`, async () => {
    const sql = await saveSchema(`${schema}; INSERT INTO t (n) VALUES (1), (2)`);
    const dump = () =>
      sql(`SELECT x::text FROM t x UNION ALL
        SELECT pg_get_constraintdef(oid) FROM pg_constraint WHERE conrelid = 't'::regclass ORDER BY 1`);
    const saved = await dump();
    for (const change of ['UPDATE t SET n = n + 10', 'TRUNCATE t']) {
      await sql(change);
      await store.restore();
      expect([await dump(), await store.read()]).toEqual([saved, []]);
    }
  });

testServer('a restore that fails quotes the server, and does not blame the URL', async () => {
  const sql =
    await saveSchema(`CREATE TABLE t AS SELECT 1 AS n; CREATE DOMAIN small AS int; ALTER TABLE t ALTER n TYPE small;
    ALTER DOMAIN small ADD CONSTRAINT even CHECK (VALUE % 2 = 0) NOT VALID`);
  await sql('DELETE FROM t');
  await expect(store.restore()).rejects.toThrow(/^cannot restore .* violates check constraint "even"$/);
});

testServer('keeps the order of a small table in every trial', async () => {
  const sql = await saveSchema("CREATE TABLE t AS SELECT generate_series(1, 30) AS id, repeat('x', 80) AS text");
  const saved = await sql('SELECT id FROM t');
  for (let id = 1; id <= 20; id++) {
    await sql(`UPDATE t SET text = 'y' WHERE id = ${id}`);
    await store.restore();
    expect(await sql('SELECT id FROM t')).toEqual(saved);
  }
});

testServer('moves the sequences whose columns allow it, and never rewinds them', async () => {
  const sql = await saveSchema(`CREATE SEQUENCE code;
    CREATE TABLE t (a serial, b bigserial, c smallserial, d serial UNIQUE, e varchar(3) DEFAULT nextval('code'), f serial CHECK (f < 100));
    CREATE TABLE u (d smallint REFERENCES t (d))`);
  await sql('INSERT INTO t DEFAULT VALUES');
  await store.restore();
  await sql('INSERT INTO t DEFAULT VALUES');
  expect((await store.read())[0]!.added).toEqual([{ a: 10_000_002, b: 20_000_002, c: 2, d: 2, e: '2', f: 2 }]);
});

testServer('puts the unmoved sequences back, moves them again, and repeats no value', async () => {
  const sql = await saveSchema(
    "CREATE TABLE t (id serial); CREATE SEQUENCE invoice; CREATE SEQUENCE pooled INCREMENT 50; SELECT setval('invoice', 6)",
    'mark',
  );
  const next = async () =>
    (await sql("SELECT ARRAY[nextval('t_id_seq'), nextval('invoice'), nextval('pooled')]::int[] AS ids"))[0].ids;
  await store.save('standalone');
  const rounds: number[][] = [await next()];
  for (const unmoved of ['all', 'all', undefined, 'standalone'] as const) {
    await store.restore(unmoved);
    rounds.push(await next());
  }
  // A client may hold a block of a pooled sequence, so that one stays moved.
  expect(rounds.map((ids) => ids.map((id) => (id > 1e7 ? 'moved' : id)))).toEqual([
    ['moved', 7, 'moved'],
    [1, 8, 'moved'],
    [2, 9, 'moved'],
    ['moved', 'moved', 'moved'],
    ['moved', 10, 'moved'],
  ]);
  expect(new Set(rounds.flat()).size).toBe(rounds.flat().length);
});

testServer('empties a new table, and refuses a dropped one or too large a change', async () => {
  const sql = await saveSchema('CREATE TABLE old (id int)');
  await sql('CREATE TABLE new AS SELECT 1 AS id; CREATE TEMP TABLE own AS SELECT 1');
  expect(await store.read()).toEqual([{ name: 'new', kind: 'table', added: [{ id: 1 }], removed: [] }]);
  await sql('INSERT INTO new SELECT generate_series(1, 10001)');
  await expect(store.read()).rejects.toThrow('more than 10000 changed rows');
  await store.restore();
  expect(await sql('TABLE new')).toEqual([]);
  await sql('DROP TABLE old');
  await expect(store.read()).rejects.toThrow('cannot read the state of the group db: the table old was dropped');
});

testServer('adds no conflict between serializable transactions of an ordinary user', async () => {
  const first = await saveSchema(`CREATE TABLE a (id int); CREATE TABLE b (id int); CREATE ROLE app;
    GRANT ALL ON SCHEMA public TO app; GRANT ALL ON a, b TO app`);
  const second = await connect();
  await first('BEGIN ISOLATION LEVEL SERIALIZABLE; SET ROLE app; INSERT INTO a SELECT count(*) FROM a');
  await second('BEGIN ISOLATION LEVEL SERIALIZABLE; SET ROLE app; INSERT INTO b SELECT count(*) FROM b; COMMIT');
  expect(await store.read()).toMatchObject([{ name: 'b' }]);
  await expect(store.restore()).rejects.toThrow('an open transaction holds locks');
  await first('COMMIT; BEGIN; TABLE a');
  expect(await store.read()).toMatchObject([{ name: 'a' }, { name: 'b' }]);
  await store.restore();
  expect(await second('TABLE a')).toEqual([]);
});

for (const size of [3, 600])
  testServer(`rewinds nested marks and their sequences, with ${size} rows`, async () => {
    const sql = await saveSchema(
      `CREATE TABLE t (id serial PRIMARY KEY, n int); INSERT INTO t (n) SELECT generate_series(1, ${size});
      CREATE TABLE twins AS SELECT 0 AS n FROM t`,
      'mark',
    );
    const dump = () => sql('SELECT t::text FROM t UNION ALL SELECT twins::text FROM twins ORDER BY 1');
    const insert = async () =>
      (await sql('INSERT INTO twins VALUES (0); INSERT INTO t (n) VALUES (0) RETURNING id'))[0].id;
    const change = `UPDATE t SET n = n + 1 WHERE id = 1 OR id > ${size}; UPDATE twins SET n = n`;
    const empty = await dump();
    for (let start = 0; start < 2; start++) {
      expect(await insert()).toBe(size + 1);
      await sql('DELETE FROM t WHERE id = 2; CREATE TABLE IF NOT EXISTS late (id serial)');
      expect(await sql('INSERT INTO late DEFAULT VALUES RETURNING id')).toEqual([{ id: 1 }]);
      await store.mark();
      const given = await dump();
      for (const saveCount of [0, 1, 2, 0]) {
        expect(await insert()).toBe(size + 2);
        expect(await store.read()).toMatchObject([{ added: [{ id: size + 2 }] }, { added: [{ n: 0 }] }]);
        for (let i = 0; i < saveCount; i++) {
          await store.save();
          const saved = await dump();
          await sql(change);
          await store.restore();
          expect(await dump()).toEqual(saved);
          expect(await insert()).toBeGreaterThan(1e7);
        }
        await sql(change);
        await store.rewind(1);
        expect([await dump(), await store.read()]).toEqual([given, []]);
      }
      await store.rewind(0);
      expect([await dump(), await sql('TABLE late'), await store.read()]).toEqual([empty, [], []]);
    }
  });

testServer('moves pooled sequences at the second mark, and never rewinds them', async () => {
  const sql = await saveSchema(
    `CREATE SEQUENCE a INCREMENT 50; CREATE SEQUENCE b CACHE 5; CREATE SEQUENCE c; SELECT setval('c', 7, false)`,
    'mark',
  );
  // Each new session fetches a block of its own.
  const next = async () =>
    (await (await connect())("SELECT ARRAY[nextval('a'), nextval('b'), nextval('c')]::int[] AS ids"))[0].ids;
  expect(await next()).toEqual([1, 1, 7]);
  await store.mark();
  expect(await next()).toEqual([10_000_050, 20_000_001, 8]);
  await sql("CREATE TEMP SEQUENCE own; SELECT nextval('own')");
  await store.rewind(1);
  expect(await next()).toEqual([10_000_100, 20_000_006, 8]);
  await store.rewind(0);
  expect(await next()).toEqual([10_000_150, 20_000_011, 7]);
});

testServer('many rewinds keep the order of a small table, and the logs small', async () => {
  const sql = await saveSchema('CREATE TABLE t (id int, text text); CREATE TABLE wide (text text)', 'mark');
  await sql('INSERT INTO t SELECT generate_series(1, 2000); DELETE FROM t WHERE id > 5');
  await store.mark();
  for (let trial = 0; trial < 30; trial++) {
    await sql("INSERT INTO wide SELECT repeat('x', 500) FROM generate_series(1, 100)");
    await store.save();
    await sql("UPDATE t SET text = 'y' WHERE id = 1");
    await store.rewind(1);
    expect((await sql('SELECT array_agg(id) AS ids FROM t'))[0].ids).toEqual([1, 2, 3, 4, 5]);
  }
  const [{ size }] = await sql(
    "SELECT sum(pg_table_size(oid))::int AS size FROM pg_class WHERE relname LIKE 'touchstone%'",
  );
  expect(size).toBeLessThan(2e6);
  await store.rewind(0);
  expect(await sql('TABLE t')).toEqual([]);
});

testServer('a table that is altered between two marks prevents only the rewind to the first', async () => {
  const sql = await saveSchema('CREATE TABLE t (id int)', 'mark');
  await sql('INSERT INTO t VALUES (1); ALTER TABLE t ADD n int');
  await store.mark();
  await sql('DELETE FROM t');
  await store.rewind(1);
  expect(await sql('TABLE t')).toEqual([{ id: 1, n: null }]);
  await expect(store.rewind(0)).rejects.toThrow('the table t was dropped or altered');
});

testServer('covers other databases, names its omissions, and reconnects', async () => {
  const sql = await saveSchema('CREATE MATERIALIZED VIEW totals AS SELECT 1');
  await sql('CREATE DATABASE shop');
  await expect(store.read()).rejects.toThrow('a database was created');
  const shop = await connect('shop');
  await shop('CREATE TABLE carts (id int)');
  expect(await store.save()).toEqual(['the materialized view totals of the group db']);
  await shop(`INSERT INTO carts VALUES (1);
    SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE client_port > 0 AND pid <> pg_backend_pid()`);
  expect(await store.read()).toMatchObject([{ name: 'shop.carts' }]);
  await store.restore();
  expect(await shop('TABLE carts')).toEqual([]);
});

testServer('writes rows with and without a primary key', async () => {
  const sql = await saveSchema(`
    CREATE TABLE keyed (name text PRIMARY KEY, doc jsonb, big bigint DEFAULT 9007199254740993) PARTITION BY HASH (name);
    CREATE TABLE part PARTITION OF keyed FOR VALUES WITH (MODULUS 1, REMAINDER 0);
    CREATE TABLE keyless (n smallint, price numeric DEFAULT 1.50, doc json DEFAULT '{"a":  1}', at timestamptz DEFAULT '1999-01-01Z', nothing text);
    CREATE TABLE other."Texts" (last text); CREATE TABLE empty (id int GENERATED ALWAYS AS IDENTITY, n int);
    INSERT INTO keyed VALUES ('a', '{"n": 1}'), ('b', '{"n": 1}'); INSERT INTO keyless VALUES (0), (1), (1);
    INSERT INTO other."Texts" VALUES ('INV-1')`);
  await sql(`UPDATE keyed SET doc = '{"n": 2}' WHERE name = 'b'; UPDATE other."Texts" SET last = 'INV-2';
    UPDATE keyless SET n = 2 WHERE ctid = '(0,2)'; INSERT INTO empty (n) VALUES (2)`);
  // Each change sets a number to 2. The writes set it to 5000 instead.
  const moves = (await store.read()).map((change) => ({
    ...change,
    added: JSON.parse(JSON.stringify(change.added).replace(/\b2\b/, '5000')),
  }));
  await store.restore();
  for (const move of moves) await store.write('db', move);
  expect([moves.length, await store.read()]).toEqual([4, moves]);
  await store.restore();
  expect(await store.read()).toEqual([]);
  const move = moves.find(({ name }) => name === 'keyless')!;
  await expect(store.write('db', { ...move, removed: [{ ...move.removed[0], n: 7 }] })).rejects.toThrow(
    'keyless does not have the row',
  );
  await expect(store.write('db', { ...move, added: [{ ...move.added[0], n: 1e7 }] })).rejects.toThrow(/out of range/i);
  expect(await store.read()).toEqual([]);
});

testServer('starts moved sequences at an offset, and never moves one back', async () => {
  const sql = await saveSchema('CREATE SEQUENCE a; CREATE SEQUENCE pooled INCREMENT 50', 'mark');
  const next = async () => Object.values((await sql("SELECT nextval('a') a, nextval('pooled') b"))[0]).map(Number);
  await store.mark(1000);
  expect(await next()).toEqual([1, 20_001_050]);
  await store.save(undefined, 3000);
  expect(await next()).toEqual([10_003_001, 20_003_050]);
  await store.rewind(1);
  await store.save(undefined, 2000);
  expect(await next()).toEqual([10_003_002, 20_003_100]);
});

testServer("a crash may empty a job queue's unlogged table of processes, but no other", async () => {
  const crash = 'DELETE FROM information_schema.touchstone_uncrashed';
  const sql = await saveSchema(
    'CREATE UNLOGGED TABLE river_leader (id int); CREATE UNLOGGED TABLE oban_peers (id int)',
  );
  await sql(crash);
  await store!.restore();
  await sql('CREATE UNLOGGED TABLE sessions (id int)');
  await expect(store!.restore()).rejects.toThrow('a crash has emptied the unlogged table sessions');
  await sql('DROP TABLE sessions; INSERT INTO information_schema.touchstone_uncrashed SELECT');
});
