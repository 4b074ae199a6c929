// Listens at once, and answers 503 for its first two seconds, as a gateway does until its back end has connected.
import { createServer } from 'node:http';
import Redis from 'ioredis';

const { MODE, PORT, REDIS_URL } = process.env;
const redis = new Redis(REDIS_URL).on('error', () => {});
let isWarm = false;
setTimeout(() => (isWarm = MODE !== 'never-warm'), 2000);

const routes = {
  'GET /health': () => 200,
  'POST /shelves': async () => ((await redis.setnx('shelf', 1)) ? 201 : 409),
  async 'POST /loans'() {
    await redis.incr('loans');
    return 201;
  },
  'POST /returns'() {
    throw new TypeError('no loan to return');
  },
  'POST /visits': () => 200,
};

async function serve({ method, url }) {
  const route = routes[`${method} ${url}`];
  if (isWarm) return route === undefined ? 404 : route();
  // The back end does the work, but too late for the gateway.
  if (MODE === 'late-reply') await route?.();
  return MODE === 'late-reply' ? 504 : 503;
}

createServer(async (request, response) => {
  const status = await serve(request).catch((error) => console.error(error) ?? 500);
  response.writeHead(status).end('{}');
}).listen(PORT);
