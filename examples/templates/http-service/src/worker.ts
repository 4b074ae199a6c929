import { connectToBroker, pool } from './connections';

/** An event may arrive again, so shipping an order twice must do nothing. */
async function ship(orders: number[]): Promise<void> {
  await pool.query('INSERT INTO shipments SELECT unnest($1::int[]) ON CONFLICT DO NOTHING', [orders]);
}

async function main(): Promise<void> {
  const nats = await connectToBroker();
  for await (const message of nats.subscribe('orders.placed', { queue: 'workers' })) {
    try {
      await ship(message.json());
      message.respond();
    } catch (error) {
      console.error(`shipping: ${error}`);
    }
  }
}

void main();
