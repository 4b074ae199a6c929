// An API that queues charges, and a JetStream worker with an ack_wait of 8 s.
// With BUG=twice, the worker applies a redelivered charge again.
const { createServer } = require('node:http');
const { json } = require('node:stream/consumers');
const { connect } = require('nats');
const { Pool } = require('pg');

const { BUG, DATABASE_URL, NATS_URL, PORT } = process.env;
const pool = new Pool({ connectionString: DATABASE_URL });
pool.on('error', () => {}).on('connect', (db) => db.on('error', () => {}));

async function handle(message) {
  const { key, amount } = message.json();
  if (BUG === 'twice') await pool.query('UPDATE accounts SET owed = owed + $1', [amount]);
  else
    await pool.query(
      'WITH fresh AS (INSERT INTO handled VALUES ($2) ON CONFLICT DO NOTHING RETURNING key) UPDATE accounts SET owed = owed + $1 FROM fresh',
      [amount, key],
    );
  message.ack();
}

async function main() {
  const nats = await connect({
    servers: NATS_URL,
    token: process.env.NATS_TOKEN,
    maxReconnectAttempts: -1,
    reconnectTimeWait: 100,
  });
  const [manager, stream] = [await nats.jetstreamManager(), nats.jetstream()];
  if (PORT) {
    await manager.streams.add({ name: 'CHARGES', subjects: ['charges'] });
    await manager.consumers
      .add('CHARGES', { durable_name: 'worker', ack_policy: 'explicit', ack_wait: 8e9 })
      .catch(() => {});
    createServer((request, response) =>
      json(request)
        .then((body) => stream.publish('charges', JSON.stringify(body), { timeout: 500 }))
        .then(
          () => 202,
          () => 503,
        )
        .then((status) => response.writeHead(status).end()),
    ).listen(Number(PORT), process.env.HOST);
  } else
    for await (const message of await (await stream.consumers.get('CHARGES', 'worker')).consume())
      await handle(message).catch(() => {});
}

main();
