// An order starts a job that packs it. The bug: the job reads the order, works for a while, and stores "packed" even if the order was
// cancelled meanwhile. With the argument `worker`, this runs the jobs.
const { setTimeout: sleep } = require('node:timers/promises');
const { connect } = require('nats');
const { Pool } = require('pg');

const { DATABASE_URL, NATS_URL, PORT } = process.env;
const db = new Pool({ connectionString: DATABASE_URL });

async function pack(id) {
  const { rows } = await db.query('SELECT state FROM orders WHERE id = $1', [id]);
  if (rows[0]?.state !== 'new') return;
  await sleep(50);
  await db.query("UPDATE orders SET state = 'packed' WHERE id = $1", [id]);
}

async function handle(nats, [, resource, id]) {
  if (resource === 'carts' && id === undefined)
    return (await db.query('INSERT INTO carts DEFAULT VALUES RETURNING id')).rows[0];
  if (resource === 'carts') {
    const [order] = (await db.query("INSERT INTO orders (cart, state) VALUES ($1, 'new') RETURNING id", [id])).rows;
    nats.publish('jobs', String(order.id));
    return order;
  }
  const cancel = "UPDATE orders SET state = 'cancelled', refunded = true WHERE id = $1 RETURNING id";
  return (await db.query(cancel, [id])).rows[0];
}

connect({ servers: NATS_URL, token: process.env.NATS_TOKEN }).then((nats) => {
  if (process.argv[2] === 'worker') return nats.subscribe('jobs', { callback: (_, message) => pack(message.string()) });
  require('node:http')
    .createServer(async (request, response) => {
      const row = await handle(nats, request.url.split('/'));
      response.writeHead(row ? 200 : 409).end(JSON.stringify(row ?? {}));
    })
    .listen(PORT);
});
