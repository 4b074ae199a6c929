// The counter "requests" and two concurrent cancellations both have races, which the system file waives.
const { createServer } = require('node:http');
const { json } = require('node:stream/consumers');
const Redis = require('ioredis');

const redis = new Redis(process.env.REDIS_URL);

async function claim(key) {
  if (process.env.BOOKING === 'atomic') return redis.setnx(key, 1);
  return !(await redis.exists(key)) && redis.set(key, 1);
}

async function handle(request) {
  if (request.url === '/login') return [200, { token: 'test-token' }];
  if (request.headers.authorization !== 'Bearer test-token') return [401, {}];
  await redis.set('requests', Number(await redis.get('requests')) + 1);
  if (request.method === 'POST') {
    const { seat } = await json(request);
    if (!(await claim(`seat:${seat}`))) return [500, { message: 'sold out' }];
    await redis.incr('payments');
    return [201, { seat }];
  }
  const key = `seat:${request.url.split('/')[2]}`;
  if (!(await redis.exists(key))) return [404, {}];
  await redis.multi().del(key).incr('refunds').exec();
  return [200, {}];
}

createServer(async (request, response) => {
  const [status, body] = await handle(request);
  response.writeHead(status, { 'Content-Type': 'application/json' }).end(JSON.stringify(body));
}).listen(3000, '0.0.0.0');
