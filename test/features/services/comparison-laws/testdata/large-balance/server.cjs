// Keeps a balance in memory without a lock, so concurrent requests lose an update.
const { connectToRedis, serve } = require('../serve.cjs');

const redis = connectToRedis();

let balance = Number(process.env.START);

async function change(amount, counter) {
  const next = balance + amount;
  await redis.multi().set('balance', next).incr(counter).exec();
  balance = next;
}

serve({
  '/deposit': () => change(10, 'deposits'),
  '/withdraw': () => change(-3, 'withdrawals'),
});
