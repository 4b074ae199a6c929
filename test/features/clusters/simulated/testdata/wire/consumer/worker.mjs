// Ships the orders of a durable consumer. It leaves a failed order to its redelivery.
import { connect } from 'nats';

const [servers, bug] = process.argv.slice(2);
const nc = await connect({ servers, waitOnFirstConnect: true, maxReconnectAttempts: -1, reconnectTimeWait: 50 });
const js = nc.jetstream({ timeout: 500 });

async function work() {
  const manager = await nc.jetstreamManager({ timeout: 500 });
  await manager.streams.add({ name: 'ORDERS', subjects: ['orders.*'] });
  await manager.consumers.add('ORDERS', { durable_name: 'worker', ack_policy: 'explicit', ack_wait: 1e9 });
  const kv = await js.views.kv('shop');
  for (;;)
    for await (const message of js.fetch('ORDERS', 'worker', { batch: 1, expires: 1000 })) {
      const entry = await kv.get('shipped');
      const [shipped, id] = [entry?.json() ?? [], message.json()];
      if (bug === 'early-ack') message.ack();
      if (bug === 'repeat' || !shipped.includes(id))
        await kv.put('shipped', JSON.stringify([...shipped, id]), { previousSeq: entry?.revision ?? 0 });
      message.ack();
    }
}

for (;;) await work().catch(() => new Promise((resolve) => setTimeout(resolve, 100)));
