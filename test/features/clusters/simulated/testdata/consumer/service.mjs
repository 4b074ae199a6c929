// Accepts orders into a stream, and ships them from a durable consumer with the default settings.
import { connect } from 'nats';

const bug = process.argv[2];
const nats = await connect({
  servers: process.env.NATS_URL,
  token: process.env.NATS_TOKEN,
  maxReconnectAttempts: -1,
  waitOnFirstConnect: true,
});
const jetStream = nats.jetstream();

async function retry(work) {
  for (;;) {
    try {
      return await work();
    } catch (error) {
      console.error(String(error));
      await new Promise((resolve) => setTimeout(resolve, 200));
    }
  }
}

const [store, consumer] = await retry(async () => {
  const manager = await nats.jetstreamManager();
  await manager.streams.add({ name: 'ORDERS', subjects: ['orders.*'] });
  await manager.consumers.add('ORDERS', { durable_name: 'shipper', ack_policy: 'explicit' });
  return [await jetStream.views.kv('shop'), await jetStream.consumers.get('ORDERS', 'shipper')];
});

const handlers = {
  'shop.order': async ({ data }) => ({ position: (await jetStream.publish('orders.created', data)).seq }),
  'shop.list': async () => ({ shipped: (await store.get('shipped'))?.json() ?? [] }),
};
nats.subscribe('shop.*', {
  callback: (_, request) =>
    handlers[request.subject](request).then((reply) => request.respond(JSON.stringify(reply)), console.error),
});

for (;;)
  await retry(async () => {
    const message = await consumer.next({ expires: 5000 });
    if (message === null) return;
    const { id } = message.json();
    const entry = await store.get('shipped');
    const shipped = entry?.json() ?? [];
    if (bug === 'not-idempotent' || !shipped.includes(id))
      await store.put('shipped', JSON.stringify([...shipped, id]), { previousSeq: entry?.revision ?? 0 });
    message.ack();
  });
