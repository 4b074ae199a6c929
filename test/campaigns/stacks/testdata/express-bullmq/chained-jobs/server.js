// A correct service: each request queues one job, which adds a second job, which counts atomically.
const { createServer } = require('node:http');
const { Queue, Worker } = require('bullmq');
const { Pool } = require('pg');

const db = new Pool({ connectionString: process.env.DATABASE_URL });
const { hostname, port } = new URL(process.env.REDIS_URL);
const connection = { host: hostname, port: Number(port), password: process.env.REDIS_PASSWORD };
const queue = new Queue('work', { connection, defaultJobOptions: { removeOnComplete: true } });

async function work({ name }) {
  if (name === 'first') await queue.add('second', {}, { delay: 1000 });
  else await db.query('UPDATE visits SET count = count + 1');
}

new Worker('work', work, { connection });
createServer((_request, response) => queue.add('first', {}).then(() => response.end('{}'))).listen(process.env.PORT);
