// A wallet on Redis, or in memory if there is none. MODE selects how it pays.
const { createServer } = require('node:http');
const { setTimeout: sleep } = require('node:timers/promises');

const { MODE, PORT, REDIS_URL } = process.env;
const connect = (options) => new (require('ioredis'))(REDIS_URL, { autoResendUnfulfilledCommands: false, ...options });
const login = MODE === 'wrong-password' ? { username: 'app', password: 'wrong' } : {};
const redis = REDIS_URL && connect({ ...login, maxRetriesPerRequest: 0 }).on('error', () => {});
const writer = MODE === 'split-update' && connect();
let total = 0;

const modes = {
  atomic: () => redis.incrby('total', 5),
  'lost-update': async () => redis.set('total', Number(await redis.get('total')) + 5),
  // A held write does not block the reads, which have their own connection.
  'split-update': async () => writer.set('total', Number(await redis.get('total')) + 5),
  'two-writes': () => modes.atomic().then(() => redis.incr('receipts')),
  retries: () => modes.atomic().catch(() => sleep(300).then(modes.retries)),
  // This is correct, but restoring the store does not reset it.
  cached: () => redis.set('total', (total += 5)),
  // This is correct too, and exits only if the store is restored.
  watchful: async () => (await modes.atomic()) >= (total += 5) - 5 || process.exit(1),
  exits: () => modes.atomic().catch(() => process.exit(1)),
  // Fresh members never get this far.
  'wears-out': () => (++total > 12 ? process.exit(1) : modes.atomic()),
  'stays-broken': () => modes.atomic().catch(() => (modes[MODE] = modes.dead)()),
  timer: () => void setTimeout(modes.atomic, 4000),
  'pops-job': () => redis.lpush('jobs', 5),
  'hangs-once': () => (++total === 2 ? modes.dead() : modes.atomic()),
  dead: () => new Promise(() => {}),
  'locking-adapter': () => (redis ? modes.atomic() : modes.memory()),
  memory: () => (total += 5),
  async 'memory-race'() {
    const before = total;
    await sleep(5);
    total = before + 5;
  },
};

async function work() {
  const queue = connect().on('error', () => {});
  for (;;)
    await queue
      .brpop('jobs', 0)
      .then(() => sleep(50))
      .then(modes.atomic)
      .catch(() => {});
}

if (MODE === 'pops-job') work();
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
