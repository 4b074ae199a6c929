// Queues a deposit. The bug and its fix are in worker.cjs.
const { connectRedis, serve } = require('../framework.cjs');

const redis = connectRedis();

serve({
  async 'POST /deposit'() {
    await redis.xadd('deposits', '*', 'amount', 5);
    return [202];
  },
});
