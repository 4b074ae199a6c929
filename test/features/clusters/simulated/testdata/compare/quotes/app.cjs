// An item and its quotes on Redis. Each request makes one write, except for `quote` in the mode `torn`.
const { createServer } = require('node:http');

const { MODE, PORT, REDIS_URL } = process.env;
const redis = new (require('ioredis'))(REDIS_URL).on('error', () => {});

async function add(field, amount) {
  if (MODE !== 'two-races') return redis.hincrby('item', field, amount);
  return redis.hset('item', field, Number(await redis.hget('item', field)) + amount);
}

const routes = {
  '/price': () => add('price', 7),
  '/discount': () => add('price', -2),
  async '/quote'() {
    await redis.incr('quotes');
    if (MODE === 'torn') await redis.incr('invoices');
  },
  '/rate': () => add('stars', 4),
};

createServer(({ url }, response) =>
  routes[url]().then(
    () => response.writeHead(204).end(),
    () => response.writeHead(503).end(),
  ),
).listen(Number(PORT));
