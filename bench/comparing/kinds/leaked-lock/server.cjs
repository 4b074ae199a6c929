// Bug: the lock never expires, so a crash of its holder blocks all later exports.
// Fix: it expires after 10 s. The work is one atomic write, so an early expiry does no harm.
const { connectRedis, FIXED, serve, withLock } = require('../framework.cjs');

const redis = connectRedis();

serve({
  'POST /exports': () =>
    withLock(redis, { key: 'lock:export', ttlMs: FIXED ? 10_000 : undefined }, async () => [
      201,
      { number: await redis.incr('exports') },
    ]),
});
