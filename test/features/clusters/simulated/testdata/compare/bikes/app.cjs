// A bike rental on PostgreSQL and JetStream. BUG selects a mistake.
const { randomUUID } = require('node:crypto');
const { createServer } = require('node:http');
const { json } = require('node:stream/consumers');
const { setTimeout: sleep } = require('node:timers/promises');
const { connect } = require('nats');
const { Pool } = require('pg');

const { BUG, DATABASE_URL, NATS_URL, PORT, NAME } = process.env;
const PRICE = 3;
const pool = new Pool({ connectionString: DATABASE_URL });
pool.on('error', () => {}).on('connect', (db) => db.on('error', () => {}));
let stream;
const publish = (event) => stream.publish('rentals.began', JSON.stringify(event), { timeout: 500 });

/** Runs `work` in a transaction, once for each key. */
async function once(key, work, isAtomic = true) {
  const db = await pool.connect();
  try {
    if (isAtomic) await db.query('BEGIN');
    const { rowCount } = await db.query('INSERT INTO answers (key) VALUES ($1) ON CONFLICT DO NOTHING', [key]);
    const answer =
      rowCount === 1
        ? await work(db)
        : (await db.query('SELECT answer FROM answers WHERE key = $1', [key])).rows[0].answer;
    if (rowCount === 1) await db.query('UPDATE answers SET answer = $2 WHERE key = $1', [key, answer]);
    if (isAtomic) await db.query('COMMIT');
    db.release();
    return answer ?? { status: 503 };
  } catch (error) {
    db.release(true);
    if (error.code === '55P03') return { status: 409, reason: 'the bike is busy, try again' };
    throw error;
  }
}

const routes = {
  '/top-up': ({ key, rider, amount }) =>
    once(BUG === 'ignores-key' ? randomUUID() : key, async (db) => {
      const { rows } = await db.query(
        `SELECT credit FROM riders WHERE name = $1${BUG === 'lost-update' ? '' : ' FOR UPDATE'}`,
        [rider],
      );
      await db.query('UPDATE riders SET credit = $2, updated_at = now() WHERE name = $1', [
        rider,
        rows[0].credit + amount,
      ]);
      return { status: 200 };
    }),

  '/rent'({ key, rider, bike }) {
    const work = async (db) => {
      await db.query(`SELECT FROM bikes WHERE name = $1${BUG === 'double-rent' ? '' : ' FOR UPDATE NOWAIT'}`, [bike]);
      if ((await db.query('SELECT FROM rentals WHERE bike = $1', [bike])).rowCount > 0)
        return { status: 422, reason: 'the bike is out' };
      await db.query('UPDATE riders SET credit = credit - $2, updated_at = now() WHERE name = $1', [rider, PRICE]);
      const [event] = (
        await db.query('INSERT INTO rentals (code, bike, rider) VALUES ($1, $2, $3) RETURNING *', [
          randomUUID(),
          bike,
          rider,
        ])
      ).rows;
      await db.query('INSERT INTO outbox (event) VALUES ($1)', [event]);
      return { status: 201, rental: event.id, code: event.code };
    };
    return once(key, work, BUG !== 'no-transaction');
  },
};

/** At least once: a crash between the publication and its record repeats the event. */
async function relay() {
  const { rows } = await pool.query(
    'UPDATE outbox SET attempts = attempts + 1 WHERE sent_at IS NULL RETURNING id, event',
  );
  for (const { id, event } of rows) {
    await publish(event);
    await pool.query('UPDATE outbox SET sent_at = now() WHERE id = $1', [id]);
  }
}

async function main() {
  const nats = await connect({
    servers: NATS_URL,
    token: process.env.NATS_TOKEN,
    waitOnFirstConnect: true,
    maxReconnectAttempts: -1,
    reconnectTimeWait: 100,
  });
  await (await nats.jetstreamManager()).streams.add({ name: 'RENTALS', subjects: ['rentals.*'] });
  stream = nats.jetstream();
  createServer(async (request, response) => {
    try {
      const body = await json(request);
      await pool.query('INSERT INTO request_log (path, served_by) VALUES ($1, $2)', [request.url, NAME]);
      const { status, ...answer } = await routes[request.url](body);
      response.writeHead(status).end(JSON.stringify(answer));
    } catch (error) {
      response.writeHead(503).end(JSON.stringify({ reason: String(error) }));
    }
  }).listen(Number(PORT));
  for (;;)
    await relay()
      .catch(() => {})
      .then(() => sleep(300));
}

main();
