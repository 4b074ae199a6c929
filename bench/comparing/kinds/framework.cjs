// What the services in this folder have in common: routes, PostgreSQL, Redis and the call to a third party.
const { randomUUID } = require('node:crypto');
const http = require('node:http');
const { text } = require('node:stream/consumers');
const { setTimeout: sleep } = require('node:timers/promises');

/** Whether a service with a bug runs its corrected version. */
const FIXED = process.env.FIXED === 'true';

const RETRY_MS = 1000;
const DELETE_IF_EQUAL = "if redis.call('GET', KEYS[1]) == ARGV[1] then redis.call('DEL', KEYS[1]) end";

// A broken connection also fails the statement that uses it, so its error event needs no handling.
const ignoreError = () => {};

let pool;

/** The drivers are loaded on first use, because loading is much of the cost of a simulated start. */
function getPool() {
  pool ??= new (require('pg').Pool)({ connectionString: process.env.DATABASE_URL })
    .on('error', ignoreError)
    .on('connect', (client) => client.on('error', ignoreError));
  return pool;
}

function connectRedis() {
  return new (require('ioredis'))(process.env.REDIS_URL).on('error', ignoreError);
}

/** Runs one statement outside a transaction, and returns its rows. */
async function query(sql, ...values) {
  return (await getPool().query(sql, values)).rows;
}

/** Calls `work` with a `query` function whose statements form one transaction. */
async function transact(work, isolation) {
  const client = await getPool().connect();
  try {
    await client.query(isolation ? `BEGIN ISOLATION LEVEL ${isolation}` : 'BEGIN');
    const result = await work(async (sql, ...values) => (await client.query(sql, values)).rows);
    await client.query('COMMIT');
    return result;
  } catch (error) {
    await client.query('ROLLBACK').catch(ignoreError);
    throw error;
  } finally {
    client.release();
  }
}

function isSerializationFailure(error) {
  return error.code === '40001';
}

/** Runs a handler under a Redis lock, or returns 409. The lock has a random token, so that only its holder releases it. */
async function withLock(redis, { key, ttlMs }, handle) {
  const token = randomUUID();
  if (!(await redis.set(key, token, 'NX', ...(ttlMs ? ['PX', ttlMs] : [])))) return [409, { error: 'locked' }];
  try {
    return await handle();
  } finally {
    await redis.eval(DELETE_IF_EQUAL, 1, key, token);
  }
}

function callProvider(path, body, headers = {}) {
  return new Promise((resolve, reject) => {
    const readReply = (reply) => text(reply).then(JSON.parse).then(resolve, reject);
    http
      .request(process.env.PROVIDER_URL + path, { method: 'POST', headers }, readReply)
      .on('error', reject)
      .end(JSON.stringify(body));
  });
}

/** Runs background work forever, also after errors. */
async function repeat(work, pauseMs = 0) {
  for (;;) {
    try {
      await work();
      if (pauseMs > 0) await sleep(pauseMs);
    } catch (error) {
      console.error(error);
      await sleep(RETRY_MS);
    }
  }
}

/** A handler gets the query and the body as one object, and the headers. It returns [status, body]. */
function serve(routes) {
  async function handle(request) {
    const url = new URL(request.url, 'http://app');
    const input = { ...Object.fromEntries(url.searchParams), ...JSON.parse((await text(request)) || '{}') };
    return routes[`${request.method} ${url.pathname}`]?.(input, request.headers) ?? [404];
  }
  const server = http.createServer(async (request, response) => {
    const [status, body = {}] = await handle(request).catch((error) => {
      console.error(error);
      return [500, { error: error.message }];
    });
    response.writeHead(status, { 'Content-Type': 'application/json' }).end(JSON.stringify(body));
  });
  server.listen(process.env.PORT);
}

module.exports = {
  callProvider,
  connectRedis,
  FIXED,
  isSerializationFailure,
  query,
  repeat,
  serve,
  transact,
  withLock,
};
