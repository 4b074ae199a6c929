// Bug: two requests both find that the coupon is unused, and both get its credit.
// Fix: only the request that marks the coupon as used gets the credit.
const { connectRedis, FIXED, serve } = require('../framework.cjs');

const redis = connectRedis();

serve({
  async 'POST /redeem'({ code }) {
    if (await redis.sismember('used-coupons', code)) return [409, { error: 'already used' }];
    const isFirst = await redis.sadd('used-coupons', code);
    if (FIXED && !isFirst) return [409, { error: 'already used' }];
    await redis.incrby('credit', 10);
    return [200];
  },
});
