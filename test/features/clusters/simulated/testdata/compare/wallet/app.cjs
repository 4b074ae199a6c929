// A wallet on Redis, or in memory if there is none. MODE selects how it pays.
const { createServer } = require('node:http');
const { setTimeout: sleep } = require('node:timers/promises');

const { MODE, PORT, REDIS_URL } = process.env;
const connect = (options) => new (require('ioredis'))(REDIS_URL, { autoResendUnfulfilledCommands: false, ...options });
const login = MODE === 'wrong-password' ? { username: 'app', password: 'wrong' } : {};
const redis = REDIS_URL && connect({ ...login, maxRetriesPerRequest: 0 }).on('error', () => {});
let total = 0;

const modes = {
  atomic: () => redis.incrby('total', 5),
  'lost-update': async () => redis.set('total', Number(await redis.get('total')) + 5),
  timer: () => void setTimeout(modes.atomic, 4000),
  'hangs-once': () => (++total === 2 ? modes.dead() : modes.atomic()),
  dead: () => new Promise(() => {}),
  async 'memory-race'() {
    const before = total;
    await sleep(5);
    total = before + 5;
  },
};

if (MODE === 'registers') redis.incr('starts');
if (MODE === 'resets') redis.set('total', 0);
createServer(async ({ method }, response) => {
  try {
    if (method === 'POST') await (modes[MODE] ?? modes.atomic)();
    response.end(JSON.stringify(method === 'POST' ? {} : { total }));
  } catch (error) {
    response.writeHead(500).end(JSON.stringify({ reason: error.message }));
  }
}).listen(Number(PORT));
