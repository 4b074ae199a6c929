// Keeps a set in each server whose URL it is given, and reads what all of them have. It exits if its first connection fails.
import { connect } from 'nats';

const { NATS_URL, REDIS_URL, DATABASE_URL } = process.env;
const nats = await connect({
  servers: NATS_URL,
  token: process.env.NATS_TOKEN,
  maxReconnectAttempts: -1,
  reconnectTimeWait: 200,
});
const stores = [await openStream(), REDIS_URL && (await openRedis()), DATABASE_URL && (await openTable())].filter(
  Boolean,
);

async function openStream() {
  const { streams } = await nats.jetstreamManager();
  await streams.add({ name: 'set', subjects: ['element.*'], num_replicas: nats.info.cluster ? 3 : 1 });
  return {
    add: (element) => nats.jetstream().publish(`element.${element}`),
    async read() {
      const { state } = await streams.info('set', { subjects_filter: '>' });
      return Object.keys(state.subjects ?? {}).map((subject) => Number(subject.split('.')[1]));
    },
  };
}

async function openRedis() {
  const { Redis } = await import('ioredis');
  const redis = new Redis(REDIS_URL, { lazyConnect: true }).on('error', () => {});
  await redis.connect();
  return { add: (element) => redis.sadd('set', element), read: async () => (await redis.smembers('set')).map(Number) };
}

async function openTable() {
  const { Pool } = await import('pg');
  const pool = new Pool({ connectionString: DATABASE_URL }).on('error', () => {});
  const read = async () => (await pool.query('TABLE elements')).rows.map(({ element }) => element);
  await read();
  return { add: (element) => pool.query('CALL add($1)', [element]), read };
}

async function handle({ type, element }) {
  const results = await Promise.all(stores.map((store) => store[type](element)));
  return type === 'add' ? {} : { value: results.reduce((common, all) => common.filter((one) => all.includes(one))) };
}

for await (const message of nats.subscribe('set', { queue: 'set' }))
  handle(message.json()).then((reply) => message.respond(JSON.stringify(reply)), console.error);
