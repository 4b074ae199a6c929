// Correct: a session has a random key in Redis, and each request extends it.
const { randomUUID } = require('node:crypto');
const { connectRedis, serve } = require('../framework.cjs');

const SESSION_SECONDS = 1800;
const redis = connectRedis();

serve({
  async 'POST /login'({ user }) {
    const token = randomUUID();
    await redis.set(`session:${token}`, JSON.stringify({ user, createdAt: new Date() }), 'EX', SESSION_SECONDS);
    return [200, { token }];
  },
  async 'PUT /address'({ city }, { authorization }) {
    const session = await redis.getex(`session:${authorization}`, 'EX', SESSION_SECONDS);
    if (!session) return [401];
    await redis.set(`city:${JSON.parse(session).user}`, city);
    return [200];
  },
});
