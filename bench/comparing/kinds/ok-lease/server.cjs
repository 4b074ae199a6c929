// Correct: a lease of 30 s, which is far longer than any request may take, covers the read and the write.
const { connectRedis, serve, withLock } = require('../framework.cjs');

const redis = connectRedis();

serve({
  'POST /deposit': ({ amount }) =>
    withLock(redis, { key: 'lock:balance', ttlMs: 30_000 }, async () => {
      const balance = Number(await redis.get('balance')) + amount;
      await redis.set('balance', balance);
      return [200, { balance }];
    }),
});
