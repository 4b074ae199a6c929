import { randomUUID } from 'node:crypto';
import { connectToBroker, pool } from './connections.mjs';

/** An event may arrive again, so a shipment's key must follow from its order. */
async function ship(orders) {
  const keys = orders.map((id) => (process.env.BUG === 'no-idempotency' ? randomUUID() : `order-${id}`));
  const shipments = 'SELECT * FROM unnest($1::int[], $2::text[])';
  await pool.query(`INSERT INTO shipments ${shipments} ON CONFLICT DO NOTHING`, [orders, keys]);
}

const nats = await connectToBroker();
for await (const message of nats.subscribe('orders.placed', { queue: 'workers' })) {
  try {
    await ship(message.json());
    message.respond();
  } catch (error) {
    console.error(`shipping: ${error.message}`);
  }
}
