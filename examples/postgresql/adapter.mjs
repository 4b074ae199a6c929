// Connects Touchstone's bank to PostgreSQL.
import { setTimeout as sleep } from 'node:timers/promises';
import pg from 'pg';

// These codes promise that the operation had no effect. An exception leaves the outcome unknown.
const [MALFORMED, NO_SUCH_ACCOUNT, CONFLICT] = [12, 20, 30];
// serialization_failure, deadlock_detected, and unique_violation for two concurrent requests with one tx.
const ROLLED_BACK = new Set(['40001', '40P01', '23505']);
const MAX_ATTEMPTS = 10;

async function connect(host, port, password) {
  const db = new pg.Client({ host, port, user: 'bank', password, database: 'postgres', ssl: false });
  // A broken connection also fails its query.
  await db.on('error', () => {}).connect();
  return db;
}

async function readBalances(db) {
  const { rows } = await db.query('SELECT id, balance FROM account');
  return Object.fromEntries(rows.map(({ id, balance }) => [id, Number(balance)]));
}

/** Reads the balances and writes the new ones, as an ORM would. At READ COMMITTED, this loses updates. */
async function applyTransfer(db, { tx, from, to, amount }, thinkMs) {
  const earlier = await db.query('SELECT result FROM transfer WHERE tx = $1', [tx]);
  if (earlier.rowCount > 0) return earlier.rows[0].result;
  const { rows } = await db.query('SELECT id, balance FROM account WHERE id IN ($1, $2)', [from, to]);
  const balances = Object.fromEntries(rows.map(({ id, balance }) => [id, Number(balance)]));
  await sleep(thinkMs);
  const result = balances[from] >= amount ? 'applied' : 'refused';
  if (result === 'applied') {
    balances[from] -= amount;
    balances[to] += amount;
    // Locking the rows in one order avoids deadlocks.
    for (const id of [from, to].sort())
      await db.query('UPDATE account SET balance = $2 WHERE id = $1', [id, balances[id]]);
  }
  await db.query('INSERT INTO transfer VALUES ($1, $2)', [tx, result]);
  return result;
}

async function transfer(db, request, { isolation, thinkMs }) {
  if (!Number.isSafeInteger(request.amount) || request.amount <= 0)
    return { error: MALFORMED, text: 'the amount must be a positive integer' };
  for (let attempt = 1; ; attempt++) {
    try {
      await db.query(`BEGIN ISOLATION LEVEL ${isolation}`);
      const result = await applyTransfer(db, request, thinkMs);
      await db.query('COMMIT');
      return { result };
    } catch (error) {
      if (!ROLLED_BACK.has(error.code)) throw error;
      await db.query('ROLLBACK');
      if (attempt === MAX_ATTEMPTS) return { error: CONFLICT, text: error.message };
      await sleep(Math.random() * 5 * attempt);
    }
  }
}

export default {
  // Clients connect through the proxy of system.yaml.
  open: (_member, { password }) => connect(...process.env.TOUCHSTONE_PROXY_DB.split(':'), password),
  close: (db) => db.end(),

  async invoke(db, request, { config }) {
    const { type, account, from, to } = request;
    const missing = [account, from, to].find((id) => id !== undefined && !Object.hasOwn(config.balances, id));
    if (missing !== undefined) return { error: NO_SUCH_ACCOUNT, text: `there is no account ${missing}` };
    if (type === 'transfer') return transfer(db, request, config);
    const balances = await readBalances(db);
    return type === 'read' ? { balances } : { balance: balances[account] };
  },

  async prepare({ members: [{ host, ports }], password, config }) {
    const db = await connect(host, ports.client, password);
    try {
      await db.query(`SET synchronous_commit = on;
        CREATE TABLE IF NOT EXISTS account (id text PRIMARY KEY, balance bigint NOT NULL);
        CREATE TABLE IF NOT EXISTS transfer (tx text PRIMARY KEY, result text NOT NULL)`);
      await db.query('INSERT INTO account SELECT key, value::bigint FROM json_each_text($1) ON CONFLICT DO NOTHING', [
        config.balances,
      ]);
    } finally {
      await db.end();
    }
  },

  recovered: async ({ members: [{ host, ports }], password }) => (await connect(host, ports.client, password)).end(),
};
