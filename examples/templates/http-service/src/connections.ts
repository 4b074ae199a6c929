import { connect, type NatsConnection } from '@nats-io/transport-node';
import { Pool, type PoolClient } from 'pg';

export const pool = new Pool({
  connectionString: process.env.DATABASE_URL,
  connectionTimeoutMillis: 1000,
  query_timeout: 1000,
  // An instance that hangs or is cut off must not keep its locks.
  idle_in_transaction_session_timeout: 2000,
});
// A broken connection also fails its query, and the pool replaces it.
pool.on('error', () => {}).on('connect', (db) => db.on('error', () => {}));

export async function inTransaction<Result>(work: (db: PoolClient) => Promise<Result>): Promise<Result> {
  const db = await pool.connect();
  try {
    await db.query('BEGIN');
    const result = await work(db);
    await db.query('COMMIT');
    db.release();
    return result;
  } catch (error) {
    db.release(true); // Closing the connection rolls back.
    throw error;
  }
}

export function connectToBroker(): Promise<NatsConnection> {
  return connect({
    servers: process.env.NATS_URL,
    token: process.env.NATS_TOKEN,
    waitOnFirstConnect: true,
    maxReconnectAttempts: -1,
    reconnectTimeWait: 500,
    pingInterval: 2000,
    timeout: 1000,
  });
}
