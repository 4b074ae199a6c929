// An order starts a job that packs it. The bug: the job reads the order, works for a while, and stores "packed" even if the order was
// cancelled meanwhile. QUEUE says how the job is started, and GUARD how it avoids the bug. With the argument `worker`, this runs the jobs.
const { setTimeout: sleep } = require('node:timers/promises');
const { Pool } = require('pg');

const { QUEUE, GUARD, CANCELS, DATABASE_URL, REDIS_URL, NATS_URL, PORT } = process.env;
const db = new Pool({ connectionString: DATABASE_URL });

async function pack(id) {
  const client = await db.connect();
  const isLocked = GUARD === 'lock';
  if (isLocked) await client.query('BEGIN');
  const { rows } = await client.query(`SELECT state FROM orders WHERE id = $1${isLocked ? ' FOR UPDATE' : ''}`, [id]);
  if (rows[0]?.state === 'new') {
    await sleep(50);
    const condition = GUARD === 'condition' ? " AND state = 'new'" : '';
    await client.query(`UPDATE orders SET state = 'packed' WHERE id = $1${condition}`, [id]);
  }
  if (isLocked) await client.query('COMMIT');
  client.release();
}

const QUEUES = {
  timer: async () => ({ add: (id) => void setTimeout(pack, 10, id) }),
  table: async () => ({
    add: (id) => db.query('INSERT INTO jobs (order_id) VALUES ($1)', [id]),
    async work() {
      for (;;) {
        for (const job of (await db.query('DELETE FROM jobs RETURNING order_id')).rows) await pack(job.order_id);
        await sleep(200);
      }
    },
  }),
  async redis() {
    const redis = new (require('ioredis'))(REDIS_URL);
    return {
      add: (id) => redis.lpush('jobs', id),
      async work() {
        for (;;) await pack((await redis.brpop('jobs', 0))[1]);
      },
    };
  },
  async nats() {
    const nats = await require('nats').connect({ servers: NATS_URL, token: process.env.NATS_TOKEN });
    return {
      add: (id) => nats.publish('jobs', String(id)),
      work: () => nats.subscribe('jobs', { callback: (_, message) => pack(message.string()) }),
    };
  },
};

async function handle(queue, [, resource, id]) {
  if (resource === 'carts' && id === undefined)
    return (await db.query('INSERT INTO carts DEFAULT VALUES RETURNING id')).rows[0];
  if (resource === 'carts') {
    const [order] = (await db.query("INSERT INTO orders (cart, state) VALUES ($1, 'new') RETURNING id", [id])).rows;
    await queue.add(order.id);
    return order;
  }
  const condition = CANCELS === 'new' ? " AND state = 'new'" : '';
  const cancel = `UPDATE orders SET state = 'cancelled', refunded = true WHERE id = $1${condition} RETURNING id`;
  return (await db.query(cancel, [id])).rows[0];
}

QUEUES[QUEUE]().then((queue) => {
  if (process.argv[2] === 'worker') return queue.work();
  require('node:http')
    .createServer(async (request, response) => {
      const row = await handle(queue, request.url.split('/'));
      response.writeHead(row ? 200 : 409).end(JSON.stringify(row ?? {}));
    })
    .listen(PORT);
});
