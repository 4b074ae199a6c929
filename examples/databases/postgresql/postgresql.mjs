import pg from 'pg';

const TRANSACTION_CONFLICT = 30;
// serialization_failure and deadlock_detected
const ROLLED_BACK = ['40001', '40P01'];

async function open({ host, ports }, { password }) {
  const db = new pg.Client({ host, port: ports.client, user: 'test', password, database: 'postgres', ssl: false });
  // A broken connection also fails its query.
  await db.on('error', () => {}).connect();
  return db;
}

async function perform(db, [kind, key, element]) {
  if (kind === 'r')
    return [kind, key, (await db.query('SELECT list FROM lists WHERE id = $1', [key])).rows[0]?.list ?? null];
  await db.query('INSERT INTO lists VALUES ($1, $2) ON CONFLICT (id) DO UPDATE SET list = lists.list || $2', [
    key,
    [element],
  ]);
  return [kind, key, element];
}

export default {
  open,
  close: (db) => db.end(),

  async prepare(cluster) {
    const db = await open(cluster.members[0], cluster);
    await db.query('CREATE TABLE IF NOT EXISTS lists (id int PRIMARY KEY, list int[])').finally(() => db.end());
  },

  async invoke(db, request, { config }) {
    try {
      const txn = [];
      await db.query(`BEGIN ISOLATION LEVEL ${config.isolation}`);
      for (const step of request.txn) txn.push(await perform(db, step));
      await db.query('COMMIT');
      return { txn };
    } catch (error) {
      if (!ROLLED_BACK.includes(error.code)) throw error;
      await db.query('ROLLBACK');
      return { error: TRANSACTION_CONFLICT, text: error.message };
    }
  },
};
