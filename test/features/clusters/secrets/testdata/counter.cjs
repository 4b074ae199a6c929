// A counter that loses updates, and stores its token beside it. With the argument `anonymous`, it does not log in.
const { REDIS_URL, DEPLOY_TOKEN, PORT, HOST } = process.env;
const url = process.argv[2] === 'anonymous' ? REDIS_URL.replace(/\/\/.*@/, '//') : REDIS_URL;
const redis = new (require('ioredis'))(url, { maxRetriesPerRequest: 0 }).on('error', () => {});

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
