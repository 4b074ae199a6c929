// Confirms each order, and discards a job whose order does not exist.
const { connectRedis, query, repeat } = require('../framework.cjs');

const redis = connectRedis();

repeat(async () => {
  const [, id] = await redis.blpop('jobs', 0);
  await query("UPDATE orders SET status = 'confirmed' WHERE id = $1", id);
});
