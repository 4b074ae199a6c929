// Each request queues a job. A worker polls four times a second, and needs 3 s for a job. The log shows how much time has passed.
const { createServer } = require('node:http');

const { MODE, PORT, REDIS_URL } = process.env;
const redis = new (require('ioredis'))(REDIS_URL);

async function work(job) {
  // Only this path has work that begins long after the request.
  const isFolded = MODE === 'folds' && job === '/dry' && (await redis.exists('done/wash'));
  await redis.set(isFolded ? 'to-fold' : `done${job}`, 1);
  if (isFolded) setTimeout(() => redis.set('folded', 1), 20_000);
}

setInterval(async () => {
  const job = await redis.lpop('jobs');
  if (job) setTimeout(work, 3000, job);
}, 250);
setInterval(() => console.log('alive'), 10_000);
createServer(({ url }, response) => redis.rpush('jobs', url).then(() => response.writeHead(202).end())).listen(
  Number(PORT),
);
