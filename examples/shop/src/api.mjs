import { createServer } from 'node:http';
import { json } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';
import { connectToBroker, inTransaction, pool } from './connections.mjs';

const { BUG, HOST, PORT } = process.env;

async function placeOrder({ id, item }) {
  await inTransaction(async (db) => {
    const lock = BUG === 'race' ? '' : 'FOR UPDATE';
    const { rows } = await db.query(`SELECT sold FROM items WHERE id = $1 ${lock}`, [item]);
    await db.query('UPDATE items SET sold = $2 WHERE id = $1', [item, rows[0].sold + 1]);
    await db.query('INSERT INTO orders VALUES ($1, $2)', [id, item]);
    await db.query('INSERT INTO outbox VALUES ($1)', [id]);
  });
  return { id };
}

async function listShipments() {
  const { rows } = await pool.query('SELECT order_id FROM shipments ORDER BY order_id');
  return rows.map((row) => row.order_id);
}

async function listSales() {
  const orders = 'SELECT count(*)::int FROM orders WHERE item = items.id';
  return (await pool.query(`SELECT id AS item, sold, (${orders}) AS orders FROM items ORDER BY id`)).rows;
}

const ROUTES = {
  'POST /orders': async (request) => placeOrder(await json(request)),
  'GET /shipments': listShipments,
  'GET /sales': listSales,
};

createServer(async (request, response) => {
  const route = ROUTES[`${request.method} ${request.url}`];
  if (route === undefined) return response.writeHead(404).end();
  try {
    response.end(JSON.stringify(await route(request)));
  } catch (error) {
    response.writeHead(503).end(error.message);
  }
}).listen(PORT, HOST);

/** Orders leave the outbox only when the worker has confirmed them, so it gets each one at least once. */
async function relayOutbox(db, nats) {
  const batch = 'SELECT order_id FROM outbox LIMIT 100 FOR UPDATE SKIP LOCKED';
  const { rows } = await db.query(`DELETE FROM outbox WHERE order_id IN (${batch}) RETURNING order_id`);
  if (rows.length === 0) return;
  const event = JSON.stringify(rows.map((row) => row.order_id));
  if (BUG === 'lost-event') nats.publish('orders.placed', event);
  else await nats.request('orders.placed', event, { timeout: 1000 });
}

const nats = await connectToBroker();
for (;;) {
  await inTransaction((db) => relayOutbox(db, nats)).catch((error) => console.error(`outbox: ${error.message}`));
  await sleep(500);
}
