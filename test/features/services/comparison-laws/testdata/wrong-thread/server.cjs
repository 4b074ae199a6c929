// Opens a thread with its first message. Both are JSON items of Redis lists, with UUIDs.
// The message takes the latest thread, which in a race belongs to the other request.
const { randomUUID } = require('node:crypto');
const { connectToRedis, serve } = require('../serve.cjs');

const redis = connectToRedis();

serve({
  async '/threads'() {
    await redis.rpush('threads', JSON.stringify({ id: randomUUID(), title: 'Welcome' }));
    const latest = JSON.parse(await redis.lindex('threads', -1));
    await redis.rpush('messages', JSON.stringify({ id: randomUUID(), thread: latest.id, text: 'Hello' }));
    return 201;
  },
});
