// Correct: the event is committed with the order. A relay publishes it at least once, and marks it.
const { connectRedis, repeat, serve, transact } = require('../framework.cjs');

const redis = connectRedis();

async function relay(query) {
  const events = await query(
    'SELECT id, payload FROM outbox WHERE published_at IS NULL ORDER BY id FOR UPDATE SKIP LOCKED',
  );
  for (const { id, payload } of events) {
    await redis.xadd('events', '*', 'event', id, 'payload', JSON.stringify(payload));
    await query('UPDATE outbox SET published_at = now() WHERE id = $1', id);
  }
}

serve({
  'POST /orders': () =>
    transact(async (query) => {
      const [{ id }] = await query('INSERT INTO orders DEFAULT VALUES RETURNING id');
      await query('INSERT INTO outbox (payload) VALUES ($1)', { type: 'ordered', order: id });
      return [201, { id }];
    }),
});
repeat(() => transact(relay), 1000);
