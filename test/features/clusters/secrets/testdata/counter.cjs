// A counter that loses updates, and stores its token beside it.
const { REDIS_URL, DEPLOY_TOKEN, PORT, HOST } = process.env;
const redis = new (require('ioredis'))(REDIS_URL, { maxRetriesPerRequest: 0 }).on('error', () => {});

async function count() {
  const before = Number(await redis.get('count'));
  await redis.set('settings', JSON.stringify({ token: DEPLOY_TOKEN }));
  await redis.set('count', before + 1);
}

require('node:http')
  .createServer((_request, response) =>
    count().then(
      () => response.end('{}'),
      () => response.writeHead(500).end('{}'),
    ),
  )
  .listen(PORT, HOST);
