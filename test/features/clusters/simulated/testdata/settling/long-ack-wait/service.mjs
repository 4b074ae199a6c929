// A correct consumer: it works first and acknowledges afterwards. JetStream delivers again after ten minutes.
import { connect } from 'nats';

const nats = await connect({ servers: process.env.NATS_URL, token: process.env.NATS_TOKEN, maxReconnectAttempts: -1 });
const [js, manager] = [nats.jetstream(), await nats.jetstreamManager()];
await manager.streams.add({ name: 'ORDERS', subjects: ['orders.*'] });
await manager.consumers.add('ORDERS', { durable_name: 'shipper', ack_policy: 'explicit', ack_wait: 600e9 });
const shipped = await js.views.kv('shipped');
async function persist(action) {
  for (;;)
    try {
      return await action();
    } catch {
      await new Promise((resolve) => setTimeout(resolve, 500));
    }
}
async function listShipped() {
  const { state } = await manager.streams.info('KV_shipped', { subjects_filter: '>' });
  return { shipped: Object.keys(state.subjects ?? {}).map((subject) => subject.split('.').at(-1)) };
}
const serve = (subject, handle) =>
  nats.subscribe(subject, {
    callback: (_, request) =>
      handle(request.json()).then(
        (reply) => request.respond(JSON.stringify(reply)),
        () => {},
      ),
  });
serve('shop.order', ({ id }) => js.publish('orders.created', `${id}`).then(() => ({})));
serve('shop.list', listShipped);

const consumer = await js.consumers.get('ORDERS', 'shipper');
for await (const message of await consumer.consume()) {
  await new Promise((resolve) => setTimeout(resolve, 20)); // stands for parsing and validation
  await persist(() => shipped.put(message.string(), 'yes'));
  message.ack();
}
