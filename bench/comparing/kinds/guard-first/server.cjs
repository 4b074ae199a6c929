// Bug: a crash leaves the guard without the gift. It resembles a rate limiter's counter, but it blocks the retry.
// Fix: the gift's primary key replaces the guard.
const { connectRedis, FIXED, query, serve } = require('../framework.cjs');

const redis = connectRedis();

async function claim() {
  const [[, count]] = await redis.multi().incr('once:gift').expire('once:gift', 3600, 'NX').exec();
  if (count === 1) await query("INSERT INTO labels VALUES ('gift')");
  return [200];
}

async function claimFixed() {
  await query("INSERT INTO labels VALUES ('gift') ON CONFLICT DO NOTHING");
  return [200];
}

serve({ 'POST /gift': FIXED ? claimFixed : claim });
