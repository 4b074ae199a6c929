// A purchase is five SADD commands on one key. A crash between the last two charges a card without issuing it.
import { createServer } from 'node:http';
import { json } from 'node:stream/consumers';
import Redis from 'ioredis';

const redis = new Redis(process.env.REDIS_URL).on('error', () => {});
async function handle({ type, id }) {
  if (type === 'list') return { log: await redis.smembers('log') };
  for (const stage of ['seen', 'checked', 'priced', 'charged', 'issued']) await redis.sadd('log', `${stage}_${id}`);
  return { id };
}
createServer((request, response) =>
  json(request)
    .then(handle)
    .then(
      (body) => response.end(JSON.stringify(body)),
      () => response.writeHead(503).end(),
    ),
).listen(process.env.PORT);
