// The service of docs/services.md. It updates a counter without a lock, and ignores the idempotency key.
import { createServer } from 'node:http';
import { json } from 'node:stream/consumers';
import pg from 'pg';

const pool = new pg.Pool({ connectionString: process.env.DATABASE_URL, query_timeout: 800 });
pool.on('error', () => {}).on('connect', (db) => db.on('error', () => {}));
const query = async (text, ...values) => (await pool.query(text, values)).rows;

async function buy({ id, show, seats }) {
  const [{ sold }] = await query('SELECT sold FROM shows WHERE show = $1', show);
  if (sold + seats > 100) return { sold: false };
  const insert = 'INSERT INTO tickets VALUES ($3, $2, $4)';
  await query(`WITH ticket AS (${insert}) UPDATE shows SET sold = $1 WHERE show = $2`, sold + seats, show, id, seats);
  return { sold: true };
}

const list = async () => ({ shows: await query('TABLE shows ORDER BY show'), tickets: await query('TABLE tickets') });

createServer(async (request, response) => {
  try {
    response.end(JSON.stringify(await (request.method === 'POST' ? buy(await json(request)) : list())));
  } catch (error) {
    response.writeHead(503).end(error.message);
  }
}).listen(process.env.PORT);
