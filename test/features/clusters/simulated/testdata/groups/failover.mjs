// Keeps a set in Redis or PostgreSQL. Unless its bug is "stays", it opens a new connection after a read-only error.
import { createServer } from 'node:http';
import { json } from 'node:stream/consumers';

const [port, bug] = process.argv.slice(2);
const { REDIS_URL, DATABASE_URL } = process.env;

async function openRedis() {
  const { Redis } = await import('ioredis');
  const redis = new Redis(REDIS_URL, { retryStrategy: null }).on('error', () => {});
  return { add: (element) => redis.sadd('set', element), read: async () => (await redis.smembers('set')).map(Number) };
}

async function openTable() {
  const { Client } = await import('pg');
  const db = new Client(DATABASE_URL).on('error', () => {});
  await db.connect();
  return {
    add: (element) => db.query('CALL add($1)', [element]),
    read: async () => (await db.query('TABLE elements')).rows.map(({ element }) => element),
  };
}

let store;
createServer(async (request, response) => {
  const { type, element } = await json(request);
  try {
    store ??= await (REDIS_URL ? openRedis() : openTable());
    const value = await store[type](element);
    response.end(JSON.stringify(type === 'add' ? {} : { value }));
  } catch (error) {
    if (bug !== 'stays' || !/read.?only/i.test(error.message)) store = undefined;
    response.writeHead(503).end(error.message);
  }
}).listen(Number(port));
