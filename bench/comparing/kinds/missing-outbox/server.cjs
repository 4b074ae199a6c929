// Bug: a crash after the commit loses the order's event.
// Fix: the event is committed to an outbox, from which a relay publishes it at least once.
const { connectRedis, FIXED, query, repeat, serve, transact } = require('../framework.cjs');

const redis = connectRedis();
const publish = (id) => redis.xadd('events', '*', 'type', 'ordered', 'order', id);

async function relay() {
  for (const { order_id: id } of await query('SELECT order_id FROM outbox ORDER BY order_id')) {
    await publish(id);
    await query('DELETE FROM outbox WHERE order_id = $1', id);
  }
}

serve({
  async 'POST /orders'() {
    const order = await transact(async (query) => {
      const [{ id }] = await query('INSERT INTO orders DEFAULT VALUES RETURNING id');
      if (FIXED) await query('INSERT INTO outbox VALUES ($1)', id);
      return { id };
    });
    if (!FIXED) await publish(order.id);
    return [201, order];
  },
});
if (FIXED) repeat(relay, 1000);
