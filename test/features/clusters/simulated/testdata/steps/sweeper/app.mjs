// A purchase reserves a ticket and then confirms it. Each instance returns the tickets of expired reservations to the stock.
// With BUG=race, two instances may return the same ticket. With BUG=torn, a crash during the return loses it.
// With LEASE_MS, a lock with that lease keeps the instances from sweeping at once, which makes up for the race.
import { createServer } from 'node:http';
import { json } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';
import Redis from 'ioredis';

const redis = new Redis(process.env.REDIS_URL, { autoResendUnfulfilledCommands: false, commandTimeout: 3000 }).on(
  'error',
  () => {},
);
const END_RESERVATION = "if redis.call('HDEL', KEYS[1], ARGV[1]) == 1 then return redis.call('INCR', KEYS[2]) end";

async function handle({ type, id }) {
  if (type === 'read') {
    const [taken, returned, sold] = (await redis.mget('taken', 'returned', 'sold')).map(Number);
    return { taken, returned, sold };
  }
  await redis
    .multi()
    .incr('taken')
    .hset('reserved', id, Date.now() + 5000)
    .exec();
  return { sold: (await redis.eval(END_RESERVATION, 2, 'reserved', 'sold', id)) !== null };
}

async function returnTicket(id) {
  if (process.env.BUG === 'race') return redis.multi().incr('returned').hdel('reserved', id).exec();
  if (process.env.BUG === 'torn') return (await redis.hdel('reserved', id)) && redis.incr('returned');
  return redis.eval(END_RESERVATION, 2, 'reserved', 'returned', id);
}

async function sweep() {
  const leaseMs = Number(process.env.LEASE_MS);
  while (leaseMs > 0 && !(await redis.set('sweeping', 1, 'PX', leaseMs, 'NX'))) await sleep(150);
  for (const [id, expiry] of Object.entries(await redis.hgetall('reserved')))
    if (expiry < Date.now()) await returnTicket(id);
}

createServer((request, response) =>
  json(request)
    .then(handle)
    .then(
      (body) => response.end(JSON.stringify(body)),
      () => response.writeHead(503).end(),
    ),
).listen(process.env.PORT);
for (;;) {
  await sleep(7000 + 100 * Math.random());
  await sweep().catch(() => {});
}
