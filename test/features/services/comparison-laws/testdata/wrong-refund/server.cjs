// Two checkouts of one cart share one charge. The loser refunds it, so the order is free.
const { connectToRedis, serve } = require('../serve.cjs');

const redis = connectToRedis();

const post = (path) =>
  fetch(process.env.PAYMENTS_URL + path, {
    method: 'POST',
    headers: { 'idempotency-key': 'cart-1' },
    body: '{"cart":1,"amount":5}',
  });

serve({
  async '/checkout'() {
    if (await redis.get('order')) return 409;
    await post('/charges');
    if (await redis.setnx('order', 'paid')) return 201;
    await post('/refunds');
    return 409;
  },
});
