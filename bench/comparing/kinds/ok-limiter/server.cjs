// Correct: a rate limiter counts the attempts at one route in Redis.
const { connectRedis, serve } = require('../framework.cjs');

const redis = connectRedis();

serve({
  async 'PUT /address'({ city }) {
    const [[, count]] = await redis.multi().incr('rate:client').expire('rate:client', 3600, 'NX').exec();
    if (count > 1000) return [429];
    await redis.set('city', city);
    return [200];
  },
});
