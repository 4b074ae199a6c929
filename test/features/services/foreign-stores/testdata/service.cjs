// Writes to the store at STORE_URL as soon as it can, and for each request. With the argument "migrate", it exits after one write.
const { createServer } = require('node:http');
const url = process.env.STORE_URL;
let isServing = false;
const SQL = 'CREATE TABLE IF NOT EXISTS visits (n int); INSERT INTO visits VALUES (1)';

const WRITERS = {
  async 'postgresql:'() {
    const client = new (require('pg').Client)(url).on('error', () => {});
    await client.connect();
    await client.query(SQL).finally(() => client.end());
  },
  async 'mysql:'() {
    const client = await require('mysql2/promise').createConnection({ uri: url, multipleStatements: true });
    await client.query(SQL).finally(() => client.end());
  },
  async 'redis:'() {
    const client = new (require('ioredis'))(url, { protocol: 2, retryStrategy: null }).on('error', () => {});
    await client.incr('visits').finally(() => client.disconnect());
  },
  async 'nats:'() {
    const client = await require('nats').connect({ servers: url });
    const bucket = await client.jetstream().views.kv('visits');
    await bucket.put('last', process.argv[2] ?? (isServing ? 'request' : 'start'));
    await client.close();
  },
};
const write = WRITERS[new URL(url).protocol];
const keepTrying = () => write().catch(() => new Promise((resolve) => setTimeout(resolve, 10)).then(keepTrying));

if (process.argv[2] === 'migrate') write();
else {
  const first = keepTrying();
  createServer(async (_request, response) => {
    await first;
    isServing = true;
    await write().catch(() => (response.statusCode = 503));
    response.end();
  }).listen(process.env.PORT);
}
