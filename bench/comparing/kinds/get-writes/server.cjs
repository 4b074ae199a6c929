// Bug: a link for one gift can be opened twice at once.
// Fix: one script deletes the invitation and grants the gift.
const { randomUUID } = require('node:crypto');
const { connectRedis, FIXED, serve } = require('../framework.cjs');

const CLAIM_ONCE = "if redis.call('DEL', KEYS[1]) == 1 then return redis.call('INCRBY', KEYS[2], 10) end";
const redis = connectRedis();

async function claim({ code }) {
  if (!(await redis.get(`invite:${code}`))) return [410];
  await redis.multi().incrby('credit', 10).del(`invite:${code}`).exec();
  return [200];
}

async function claimFixed({ code }) {
  return (await redis.eval(CLAIM_ONCE, 2, `invite:${code}`, 'credit')) ? [200] : [410];
}

serve({
  async 'POST /invite'() {
    const code = randomUUID();
    await redis.set(`invite:${code}`, 'open');
    return [201, { code }];
  },
  'GET /claim': FIXED ? claimFixed : claim,
});
