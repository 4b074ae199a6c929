import mysql from 'mysql2/promise';

const TRANSACTION_CONFLICT = 30;
// ER_LOCK_DEADLOCK and ER_CHECKREAD
const ROLLED_BACK = [1213, 1020];

async function open({ host, ports }, { password, config }) {
  const db = await mysql.createConnection({ host, port: ports.client, user: 'test', password, database: 'test' });
  // A broken connection also fails its query.
  db.on('error', () => {});
  await db.query(`SET SESSION TRANSACTION ISOLATION LEVEL ${config.isolation}`);
  return db;
}

async function perform(db, [kind, key, element]) {
  if (kind === 'r') {
    const [rows] = await db.query('SELECT list FROM lists WHERE id = ?', [key]);
    return [kind, key, rows[0]?.list.split(',').map(Number) ?? null];
  }
  await db.query("INSERT INTO lists VALUES (?, ?) ON DUPLICATE KEY UPDATE list = CONCAT(list, ',', VALUES(list))", [
    key,
    element,
  ]);
  return [kind, key, element];
}

export default {
  open,
  close: (db) => db.destroy(),

  async prepare(cluster) {
    const db = await open(cluster.members[0], cluster);
    await db.query('CREATE TABLE IF NOT EXISTS lists (id int PRIMARY KEY, list text)').finally(() => db.end());
  },

  async invoke(db, request) {
    try {
      const txn = [];
      await db.query('BEGIN');
      for (const step of request.txn) txn.push(await perform(db, step));
      await db.query('COMMIT');
      return { txn };
    } catch (error) {
      if (!ROLLED_BACK.includes(error.errno)) throw error;
      await db.query('ROLLBACK');
      return { error: TRANSACTION_CONFLICT, text: error.message };
    }
  },
};
