// A shelf of books on Redis. `lend` works only after `stock`, and a token lasts five minutes.
const { randomUUID } = require('node:crypto');
const { createServer } = require('node:http');
const { json } = require('node:stream/consumers');

const { MODE, PORT, REDIS_URL } = process.env;
const options = { autoResendUnfulfilledCommands: false, maxRetriesPerRequest: 0 };
const redis = new (require('ioredis'))(REDIS_URL, options).on('error', () => {});
const TOKEN_MS = 300_000;
const LEND = "return tonumber(redis.call('GET', KEYS[1]) or 0) > 0 and redis.call('DECR', KEYS[1]) or -1";
const tokens = new Map();

const routes = {
  '/stock': () => redis.incrby('copies', 3).then(() => 200),
  '/lend': async () => ((await redis.eval(LEND, 1, 'copies')) < 0 ? 409 : 200),
  async '/rate'() {
    if (MODE === 'lost-rating') await redis.set('stars', Number(await redis.get('stars')) + 4);
    else await redis.incrby('stars', 4);
    return 200;
  },
};

function logIn() {
  const token = randomUUID();
  tokens.set(token, Date.now() + TOKEN_MS);
  return JSON.stringify({ token });
}

createServer(async (request, response) => {
  response.setHeader('content-type', 'application/json');
  if (request.url === '/login') return response.end(logIn());
  const { token } = await json(request).catch(() => ({}));
  const isAllowed = tokens.get(token) > Date.now();
  const status = isAllowed ? await routes[request.url]().catch(() => 500) : 401;
  response.writeHead(status).end('{}');
}).listen(Number(PORT));
