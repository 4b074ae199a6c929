// Bug: a crash between the debit and the credit loses the money.
// Fix: both writes are in one transaction.
const { connectRedis, FIXED, serve } = require('../framework.cjs');

const redis = connectRedis();

serve({
  async 'POST /transfer'() {
    if (FIXED) await redis.multi().decrby('balance:ann', 5).incrby('balance:bob', 5).exec();
    else {
      await redis.decrby('balance:ann', 5);
      await redis.incrby('balance:bob', 5);
    }
    return [200];
  },
});
