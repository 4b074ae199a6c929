// An item and its quotes on Redis. Each request makes one write, except for `quote` in the mode `torn`.
const { randomUUID } = require('node:crypto');
const { createServer } = require('node:http');

const { MODE, PORT, REDIS_URL } = process.env;
const redis = new (require('ioredis'))(REDIS_URL).on('error', (error) => {
  if (MODE === 'exits') throw error;
});

async function add(field, amount) {
  if (MODE !== 'two-races') return redis.hincrby('item', field, amount);
  return redis.hset('item', field, Number(await redis.hget('item', field)) + amount);
}

const accepted = new Set();
const routes = {
  '/price': () => add('price', 7),
  '/discount': () => add('price', -2),
  async '/quote'() {
    await redis.incr('quotes');
    if (MODE === 'torn') await redis.incr('invoices');
  },
  '/rate': () => add('stars', 4),
  async '/login'() {
    return { session: randomUUID() };
  },
  // A restore of the store does not reset what is cached about a session.
  async '/accept'({ session }) {
    const isFirst = !accepted.has(session);
    accepted.add(session);
    await redis.hincrby('item', isFirst ? 'accepted' : 'repeated', 1);
  },
};

async function start() {
  // A start may write data of its own.
  if (MODE === 'forgets-quotes') await redis.multi().incr('starts').del('quotes').exec();
  createServer(({ url, headers }, response) =>
    routes[url](headers).then(
      (result) => response.writeHead(204, result?.session ? result : {}).end(),
      () => response.writeHead(503).end(),
    ),
  ).listen(Number(PORT));
}

start();
