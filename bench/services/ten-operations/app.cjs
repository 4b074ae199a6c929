// A correct shop with ten operations, each in one transaction.
const { createServer } = require('node:http');
const { json } = require('node:stream/consumers');
const { Pool } = require('pg');

const pool = new Pool({ connectionString: process.env.DATABASE_URL });
pool.on('error', () => {}).on('connect', (db) => db.on('error', () => {}));

const advance = (row, id, from, to) =>
  row('UPDATE orders SET state = $3 WHERE id = $1 AND state = $2 RETURNING *', id, from, to);
const routes = {
  'top-up': (row, { user, amount }) =>
    row('UPDATE users SET credit = credit + $2, updated_at = now() WHERE name = $1 RETURNING credit', user, amount),
  move: (row, { user, city }) =>
    row('UPDATE users SET city = $2, updated_at = now() WHERE name = $1 RETURNING city', user, city),
  restock: (row, { item, units }) =>
    row('UPDATE items SET units = units + $2 WHERE name = $1 RETURNING units', item, units),
  reprice: (row, { item, price }) => row('UPDATE items SET price = $2 WHERE name = $1 RETURNING price', item, price),
  review: (row, { item, stars }) => row('INSERT INTO reviews (item, stars) VALUES ($1, $2) RETURNING id', item, stars),
  async order(row, { user, item }) {
    const { price, units } = await row('SELECT price, units FROM items WHERE name = $1 AND units > 0 FOR UPDATE', item);
    await row('UPDATE items SET units = $2 WHERE name = $1 RETURNING units', item, units - 1);
    return row('INSERT INTO orders (buyer, item, price) VALUES ($1, $2, $3) RETURNING id', user, item, price);
  },
  async pay(row, { id }) {
    const { buyer, price } = await advance(row, id, 'open', 'paid');
    return row('UPDATE users SET credit = credit - $2 WHERE name = $1 AND credit >= $2 RETURNING credit', buyer, price);
  },
  async cancel(row, { id }) {
    const { item } = await advance(row, id, 'open', 'cancelled');
    return routes.restock(row, { item, units: 1 });
  },
  async ship(row, { id }) {
    await advance(row, id, 'paid', 'shipped');
    return row('INSERT INTO shipments (order_id) VALUES ($1) RETURNING code', id);
  },
  orders: (row, { user }) => row('SELECT json_agg(orders) AS orders FROM orders WHERE buyer = $1', user),
};

class Refusal extends Error {}

createServer(async (request, response) => {
  let db;
  try {
    db = await pool.connect();
    const row = async (sql, ...values) => (await db.query(sql, values)).rows[0] ?? Promise.reject(new Refusal());
    await db.query('BEGIN');
    const result = await routes[request.url.slice(1)](row, await json(request));
    await db.query('COMMIT');
    db.release();
    response.end(JSON.stringify(result));
  } catch (error) {
    db?.release(await db.query('ROLLBACK').then(() => false, Boolean));
    response.writeHead(error instanceof Refusal ? 409 : 500).end('{}');
  }
}).listen(Number(process.env.PORT));
