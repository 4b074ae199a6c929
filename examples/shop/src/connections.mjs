import { connect } from 'nats';
import pg from 'pg';

export const pool = new pg.Pool({
  connectionString: process.env.DATABASE_URL,
  connectionTimeoutMillis: 1000,
  query_timeout: 1000,
  // An instance that hangs or is cut off must not keep its locks.
  idle_in_transaction_session_timeout: 2000,
});
// A broken connection also fails its query, and the pool replaces it.
pool.on('error', () => {}).on('connect', (db) => db.on('error', () => {}));

export async function inTransaction(work) {
  const db = await pool.connect();
  try {
    await db.query('BEGIN');
    await work(db);
    await db.query('COMMIT');
    db.release();
  } catch (error) {
    db.release(error); // Closing the connection rolls back.
    throw error;
  }
}

export function connectToBroker() {
  return connect({
    servers: process.env.NATS_URL,
    waitOnFirstConnect: true,
    maxReconnectAttempts: -1,
    reconnectTimeWait: 500,
    pingInterval: 2000,
    timeout: 1000,
  });
}
