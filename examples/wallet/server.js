// The service of docs/comparison.md. It reads a balance without a lock, and writes a new one that it has computed from that.
const { createServer } = require('node:http');
const { Pool } = require('pg');

const pool = new Pool({ connectionString: process.env.DATABASE_URL });
pool.on('error', () => {}).on('connect', (db) => db.on('error', () => {}));

const readBalance = async (db) => (await db.query('SELECT balance FROM wallets WHERE id = 1')).rows[0].balance;

async function deposit(db) {
  const balance = await readBalance(db);
  await db.query('UPDATE wallets SET balance = $1 WHERE id = 1', [balance + 10]);
}

async function payout(db) {
  const balance = await readBalance(db);
  await db.query('INSERT INTO payouts (amount) VALUES ($1)', [balance]);
  await db.query('UPDATE wallets SET balance = 0 WHERE id = 1');
}

async function inTransaction(handler) {
  const db = await pool.connect();
  try {
    await db.query('BEGIN');
    await handler(db);
    await db.query('COMMIT');
    db.release();
  } catch (error) {
    // Closing the connection rolls the transaction back.
    db.release(error);
    throw error;
  }
}

const HANDLERS = { '/deposit': deposit, '/payout': payout };

createServer(async ({ url }, response) => {
  if (!Object.hasOwn(HANDLERS, url)) return response.writeHead(404).end();
  try {
    await inTransaction(HANDLERS[url]);
    response.writeHead(204).end();
  } catch (error) {
    response.writeHead(503).end(error.message);
  }
}).listen(process.env.PORT, process.env.HOST ?? '127.0.0.1');
