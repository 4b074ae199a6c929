// A search costs one credit. A top-up reads and then writes the credits, so it can be lost.
const { connectToRedis, serve } = require('../serve.cjs');

const redis = connectToRedis();

serve({
  async '/open'() {
    await redis.set('credits', 50);
  },
  async '/search'() {
    await redis.decr('credits');
  },
  async '/top-up'() {
    const credits = Number(await redis.get('credits'));
    await redis
      .multi()
      .set('credits', credits + 100)
      .incr('purchases')
      .exec();
  },
});
