// Bug: the idempotency key is stored after the deposit, so a crash between them and a retry deposit twice.
// Fix: one script stores the key and makes the deposit.
const { connectRedis, FIXED, serve } = require('../framework.cjs');

const DEPOSIT_ONCE = "if redis.call('SET', KEYS[1], 'done', 'NX') then redis.call('INCRBY', KEYS[2], 5) end";
const redis = connectRedis();

serve({
  async 'POST /deposit'(_, headers) {
    const key = `seen:${headers['idempotency-key']}`;
    if (FIXED) await redis.eval(DEPOSIT_ONCE, 2, key, 'balance');
    else if (!(await redis.exists(key))) {
      await redis.incrby('balance', 5);
      await redis.set(key, 'done');
    }
    return [200];
  },
});
