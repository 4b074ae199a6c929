// Bug: the job is queued inside the transaction, so the worker may look for the order before it exists.
// Fix: the job is queued after the commit.
const { connectRedis, FIXED, serve, transact } = require('../framework.cjs');

const redis = connectRedis();

serve({
  async 'POST /orders'() {
    const order = await transact(async (query) => {
      const [{ id }] = await query('INSERT INTO orders DEFAULT VALUES RETURNING id');
      if (!FIXED) await redis.rpush('jobs', id);
      await query('UPDATE stock SET remaining = remaining - 1');
      return { id };
    });
    if (FIXED) await redis.rpush('jobs', order.id);
    return [201, order];
  },
});
