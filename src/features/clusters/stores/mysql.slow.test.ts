import { type Connection, createConnection } from 'mysql2/promise';
import { probeProgram, testUnlessMissing } from '../../../../test/support/external-programs.js';
import { openGroupStore, type StoreServer, startStoreServer } from '../../../../test/support/run/store-servers.js';
import type { CombinedStores } from './stores.js';

const testServer = testUnlessMissing(probeProgram('MariaDB', '.', 'mariadbd', '--no-defaults', '--version'));
const START = `mkdir -p data/app; exec mariadbd --no-defaults --datadir=$PWD/data --tmpdir=$PWD --socket= --skip-grant-tables \
  --bind-address=127.0.0.1 --port=$PORT --innodb-log-file-size=8M --innodb-flush-log-at-trx-commit=0`;

let server: StoreServer | undefined;
let store: CombinedStores;
let client: Connection;
const sql = async (text: string) => (await client.query(text))[0];

async function saveSchema(schema: string, method: 'save' | 'mark' = 'save') {
  server ??= await startStoreServer(START, 'SIGKILL');
  const uri = `mysql://root@127.0.0.1:${server.port}/app`;
  client = await createConnection({ uri, multipleStatements: true, supportBigNumbers: true, dateStrings: true });
  await sql(
    `DROP DATABASE IF EXISTS other; DROP DATABASE app; CREATE DATABASE app CHARSET utf8mb4; CREATE DATABASE other; USE app; ${schema}`,
  );
  store = openGroupStore('mysql', uri);
  await store[method]();
}

afterEach(() => {
  store?.disconnect();
  client?.destroy();
});
afterAll(() => server?.stop());

// A small table is one bucket.
for (const size of [3, 500])
  testServer(`restores every kind of column, and what has cascaded, with ${size} rows`, async () => {
    await saveSchema(`
      CREATE TABLE \`order\` (id int AUTO_INCREMENT PRIMARY KEY, t int, twice int AS (2 * t) STORED, bytes blob, big bigint, price decimal(5, 2),
        ratio float, flags bit(9), doc json, old varchar(9) CHARSET latin1, note text, mood enum('2', '1'), place point,
        at timestamp(3) NULL DEFAULT CURRENT_TIMESTAMP(3) ON UPDATE CURRENT_TIMESTAMP(3));
      CREATE TABLE other.likes (who int, FOREIGN KEY (who) REFERENCES app.order (id) ON DELETE CASCADE);
      INSERT INTO app.order (t) VALUES ${Array.from({ length: size }, (_, i) => `(${i})`)};
      SET time_zone = '+09:00';
      UPDATE app.order SET bytes = x'00ff', big = 9007199254740993, price = 1.5, ratio = 1.2345678, flags = 257, doc = '{"a": 1}', old = 'é',
        note = '''\\\\\\0?😀', mood = '1', place = POINT(1, 2), at = '2024-01-02 09:00:00.5';
      INSERT INTO other.likes SELECT id FROM app.order UNION ALL SELECT id FROM app.order`);
    const dump = () => sql('SELECT *, ratio + 0e0 FROM app.order ORDER BY id; SELECT * FROM other.likes ORDER BY who');
    const before = await dump();
    await sql(
      'DELETE FROM app.order WHERE id = 1; UPDATE app.order SET t = 9 WHERE id = 2; INSERT INTO app.order (t) VALUES (7)',
    );
    const [order, likes] = await store.read();
    expect(order).toMatchObject({ name: 'order', primaryKey: ['id'], added: [{ id: 2, t: 9 }, { id: 10_000_001 }] });
    expect(order!.removed.find(({ id }) => id === 1)).toMatchObject({
      bytes: '\\x00ff',
      big: '9007199254740993',
      price: 1.5,
      flags: 257,
      old: 'é',
      note: "'\\\0?😀",
      at: '2024-01-02T00:00:00.500',
    });
    expect(likes).toEqual({ name: 'other.likes', kind: 'table', added: [], removed: [{ who: 1 }, { who: 1 }] });
    await store.restore();
    expect([await dump(), await store.read()]).toEqual([before, []]);
  });

/** Each has a table `t` with the column `n`. */
const VALID_SCHEMAS = {
  'rows that are older than a check': `CREATE TABLE t (n int CHECK (n > 0));
    SET check_constraint_checks = 0; INSERT INTO t VALUES (-1); SET check_constraint_checks = 1`,
  'invisible, virtual and computed columns': `CREATE TABLE t (n int, hidden int INVISIBLE DEFAULT 7, twice int AS (2 * n) VIRTUAL,
    stored int AS (n + 1) PERSISTENT, id char(36) DEFAULT (UUID()), UNIQUE (twice)); CREATE VIEW v AS SELECT n FROM t`,
  'rarer types': `CREATE TABLE t (n int(5) ZEROFILL, id uuid DEFAULT UUID(), address inet6 DEFAULT '::1', tags set('a', 'b') DEFAULT 'a,b',
    born year DEFAULT 0, day date DEFAULT '0000-00-00', span time(3) DEFAULT '-100:00:00.5', raw binary(4) DEFAULT 'a', big double DEFAULT 1e300)`,
  'partitions and a unique text': `CREATE TABLE t (n int PRIMARY KEY) PARTITION BY HASH (n) PARTITIONS 2;
    CREATE TABLE u (note text UNIQUE, FULLTEXT (note)) ENGINE MyISAM; INSERT INTO u VALUES ('a')`,
  'system versioning': `CREATE TABLE t (n int, since timestamp(6) AS ROW START INVISIBLE, until timestamp(6) AS ROW END INVISIBLE,
    PERIOD FOR SYSTEM_TIME (since, until)) WITH SYSTEM VERSIONING`,
  'a sequence': 'CREATE SEQUENCE ids; CREATE TABLE t (n int, id bigint PRIMARY KEY DEFAULT NEXTVAL(ids))',
};

for (const [name, schema] of Object.entries(VALID_SCHEMAS))
  testServer(`restores a schema with ${name}`, async () => {
    await saveSchema(`${schema}; INSERT INTO t (n) VALUES (1), (2)`);
    const dump = () => sql('SELECT * FROM t ORDER BY n');
    const saved = await dump();
    await sql('UPDATE t SET n = n + 10');
    await store.restore();
    expect([await dump(), await store.read()]).toEqual([saved, []]);
  });

testServer('triggers fire in their order for the service, and not in a restore', async () => {
  await saveSchema(`CREATE TABLE t (id int AUTO_INCREMENT PRIMARY KEY, s text CHECK (s IS NOT NULL)); INSERT INTO t VALUES (1, 'old');
    CREATE DEFINER = root TRIGGER a BEFORE INSERT ON t FOR EACH ROW BEGIN SET NEW.s = CONCAT(NEW.s, '''$1'); END;
    CREATE DEFINER = root TRIGGER b BEFORE INSERT ON t FOR EACH ROW PRECEDES a SET NEW.s = 'b';
    CREATE DEFINER = root TRIGGER c BEFORE DELETE ON t FOR EACH ROW SIGNAL SQLSTATE '45000' -- append only`);
  await store.save();
  await sql("INSERT INTO t (s) VALUES ('')");
  expect(await store.read()).toMatchObject([{ added: [{ id: 10_000_001, s: "b'$1" }], removed: [] }]);
  await store.restore();
  expect(await sql('SELECT s FROM t')).toEqual([{ s: 'old' }]);
});

testServer('an open transaction is in the way only if it has written', async () => {
  await saveSchema(
    'CREATE TABLE t (id int AUTO_INCREMENT PRIMARY KEY, n int NOT NULL); SET autocommit = 0; SELECT * FROM t',
  );
  await store.restore();
  await sql('INSERT INTO t (n) VALUES (1)');
  expect(await store.read()).toEqual([]);
  await expect(store.restore()).rejects.toThrow('an open transaction holds locks');
});

testServer('notices a truncated, a new and an altered table', async () => {
  await saveSchema('CREATE TABLE t (n int) ENGINE MyISAM; INSERT INTO t VALUES (1); CREATE VIEW v AS SELECT * FROM t');
  await sql('TRUNCATE t; CREATE TABLE u SELECT 2 n');
  expect(await store.read()).toMatchObject([
    { name: 't', removed: [{ n: 1 }] },
    { name: 'u', added: [{ n: 2 }] },
  ]);
  await store.restore();
  expect(await store.read()).toEqual([]);
  await sql('ALTER TABLE t ADD m int');
  await expect(store.read()).rejects.toThrow('the table t was dropped or altered');
});

for (const engine of ['InnoDB', 'MyISAM'])
  testServer(`rewinds nested marks and their counters (${engine})`, async () => {
    const columns = `(id int AUTO_INCREMENT PRIMARY KEY) ENGINE ${engine}`;
    await saveSchema(`CREATE TABLE t ${columns}`, 'mark');
    const insert = async (table = 't') => Object(await sql(`INSERT INTO ${table} VALUES ()`)).insertId;
    for (let start = 0; start < 2; start++) {
      await sql(`CREATE TABLE IF NOT EXISTS late ${columns}`);
      expect([await insert(), await insert(), await insert('late')]).toEqual([1, 2, 1]);
      await sql('DELETE FROM t WHERE id = 2');
      await store.mark();
      for (const saves of [false, true, true, false]) {
        expect(await insert()).toBe(3);
        expect(await store.read()).toMatchObject([{ name: 't', added: [{ id: 3 }], removed: [] }]);
        if (saves) {
          await store.save();
          expect(await insert()).toBe(20_000_001);
          await store.restore();
          expect(await sql('SELECT id FROM t')).toEqual([{ id: 1 }, { id: 3 }]);
        }
        await store.rewind(1);
        expect([await sql('SELECT id FROM t'), await store.read()]).toEqual([[{ id: 1 }], []]);
      }
      await store.rewind(0);
      expect(await sql('SELECT id FROM t UNION SELECT id FROM late')).toEqual([]);
    }
  });

for (const unmoved of [undefined, 'all'] as const)
  testServer(
    `a restore puts the counters back or moves them again, after a save with unmoved: ${unmoved}`,
    async () => {
      await saveSchema('CREATE TABLE t (id int AUTO_INCREMENT PRIMARY KEY); INSERT INTO t VALUES ()', 'mark');
      const insert = async () => Object(await sql('INSERT INTO t VALUES ()')).insertId;
      await store.save(unmoved);
      const ids = [await insert()];
      for (const next of ['standalone', 'all', 'all', undefined] as const) {
        await store.restore(next);
        ids.push(await insert());
      }
      // MySQL has no standalone sequences.
      expect(ids).toEqual(unmoved ? [2, 10_000_001, 3, 4, 10_000_002] : [10_000_001, 10_000_002, 2, 3, 10_000_003]);
    },
  );

testServer('writes rows with and without a primary key', async () => {
  await saveSchema(`
    CREATE TABLE keyed (name varchar(9) PRIMARY KEY, doc json, big bigint DEFAULT 9007199254740993);
    CREATE TABLE keyless (n smallint, price decimal(5, 2) DEFAULT 1.5, bytes blob DEFAULT x'00ff', ratio float DEFAULT 1.1,
      at timestamp DEFAULT '1999-01-01' ON UPDATE CURRENT_TIMESTAMP, nothing text);
    CREATE TABLE other.texts (last text); CREATE TABLE fresh (id int AUTO_INCREMENT PRIMARY KEY, n int);
    INSERT INTO keyed (name, doc) VALUES ('a', '{"n": 1}'), ('b', '{"n": 1}'); INSERT INTO keyless (n) VALUES (0), (1), (1);
    INSERT INTO other.texts VALUES ('inv-1'), ('INV-1')`);
  await sql(`UPDATE keyed SET doc = '{"n": 2}' WHERE name = 'b'; UPDATE other.texts SET last = 'INV-2' WHERE BINARY last = 'INV-1';
    UPDATE keyless SET n = 2, at = at WHERE n = 1 LIMIT 1; INSERT INTO fresh (n) VALUES (2)`);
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

testServer('starts moved counters at an offset', async () => {
  await saveSchema('CREATE TABLE t (id int AUTO_INCREMENT PRIMARY KEY)', 'mark');
  await store.save(undefined, 3000);
  expect(await sql('INSERT INTO t VALUES ()')).toMatchObject({ insertId: 10_003_001 });
});
