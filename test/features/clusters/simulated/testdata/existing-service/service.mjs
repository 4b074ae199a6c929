import { createServer } from 'node:http';
import Redis from 'ioredis';
import { connect } from 'nats';
import pg from 'pg';

const { ADDRESSES, DATABASE_URL, NATS_URL, PORT, REDIS_URL } = process.env;
const password = `it's "$odd" \\{x}@/#%`;
const [servers, cache, database] = {
  exported: [NATS_URL, REDIS_URL, DATABASE_URL],
  compose: ['nats', { host: 'cache_2', password }, { host: 'shop-db', user: 'Shop user', password, database: 'shop' }],
}[ADDRESSES];

const start = Date.now();
await connect({ servers, user: 'app', pass: password });
// Only simulated runs use names, so this is virtual time.
if (ADDRESSES === 'compose' && Date.now() - start > 500) throw new Error('the lookup was slow');
await new Redis(cache).ping();
const db = new pg.Client(database);
await db.connect();
const { rows } =
  await db.query(`SELECT array(SELECT step FROM log ORDER BY id) AS steps, note, current_database() AS database,
  has_table_privilege('Read Only', 'shows', 'SELECT') AS granted FROM shows`);
createServer((_, response) => response.end(JSON.stringify(rows[0]))).listen(PORT);
