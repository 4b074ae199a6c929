// A correct service that takes its IDs from INCR. A crash only leaves a gap, as with an SQL sequence.
const { connectToRedis, serve } = require('../serve.cjs');

const redis = connectToRedis();

serve({
  async '/notes'() {
    const id = await redis.incr('next-id');
    await redis.set(`note:${id}`, 'hello');
    return 201;
  },
});
