// Thirty updates on PostgreSQL: add, edit and remove for ten kinds of item. Two kinds share each parent, which counts its items.
// With BUG=lost-count, removing a seat reads that count without a lock.
const { createServer } = require('node:http');
const { json } = require('node:stream/consumers');
const { Pool } = require('pg');

const PARENTS = {
  task: 'project',
  label: 'project',
  page: 'space',
  file: 'space',
  line: 'cart',
  coupon: 'cart',
  post: 'forum',
  poll: 'forum',
  guest: 'event',
  seat: 'event',
};
const pool = new Pool({ connectionString: process.env.DATABASE_URL });
pool.on('error', () => {}).on('connect', (db) => db.on('error', () => {}));

async function count(db, kind, change, isLocked = true) {
  const { rows } = await db.query(`SELECT items FROM ${PARENTS[kind]}s WHERE id = 1${isLocked ? ' FOR UPDATE' : ''}`);
  await db.query(`UPDATE ${PARENTS[kind]}s SET items = $1 WHERE id = 1`, [rows[0].items + change]);
  return 200;
}

const verbs = {
  async add(db, kind, { name }) {
    const { rowCount } = await db.query(`INSERT INTO ${kind}s (name) VALUES ($1) ON CONFLICT DO NOTHING`, [name]);
    return rowCount === 0 ? 409 : count(db, kind, 1);
  },
  async edit(db, kind, { name, points }) {
    const { rows } = await db.query(`SELECT points FROM ${kind}s WHERE name = $1 FOR UPDATE`, [name]);
    if (rows.length === 0) return 404;
    await db.query(`UPDATE ${kind}s SET points = $2, changed = now() WHERE name = $1`, [name, rows[0].points + points]);
    return 200;
  },
  async remove(db, kind, { name }) {
    const { rowCount } = await db.query(`DELETE FROM ${kind}s WHERE name = $1`, [name]);
    return rowCount === 0 ? 404 : count(db, kind, -1, process.env.BUG !== 'lost-count' || kind !== 'seat');
  },
};

async function serve(path, body) {
  const [verb, kind] = path.slice(1).split('-');
  if ((await pool.query('SELECT FROM sessions WHERE token = $1', ['ann'])).rowCount === 0) return 401;
  const db = await pool.connect();
  try {
    await db.query('BEGIN');
    const status = await verbs[verb](db, kind, body);
    await db.query('COMMIT');
    db.release();
    return status;
  } catch (error) {
    db.release(true);
    throw error;
  }
}

createServer(async (request, response) => {
  const status = await json(request)
    .then((body) => serve(request.url, body))
    .catch(() => 503);
  response.writeHead(status).end('{}');
}).listen(Number(process.env.PORT));
