// Bug: two concurrent requests with one idempotency key both take effect.
// Fix: one script checks the key, stores it and makes the deposit.
const { connectRedis, FIXED, serve } = require('../framework.cjs');

const DEPOSIT_ONCE = "if redis.call('SET', KEYS[1], 'done', 'NX') then redis.call('INCRBY', KEYS[2], 5) end";
const redis = connectRedis();

serve({
  async 'POST /deposit'(_, headers) {
    const key = `seen:${headers['idempotency-key']}`;
    if (FIXED) await redis.eval(DEPOSIT_ONCE, 2, key, 'balance');
    else if (!(await redis.exists(key))) await redis.multi().incrby('balance', 5).set(key, 'done').exec();
    return [200];
  },
});
