// A tenant is a stream and a consumer. A crash between the two calls leaves half of it.
import { connect } from 'nats';

const nats = await connect({ servers: process.env.NATS_URL, token: process.env.NATS_TOKEN, maxReconnectAttempts: -1 });
const manager = await nats.jetstreamManager();
const serve = (subject, handle) =>
  nats.subscribe(subject, {
    callback: (_, request) =>
      handle(request.json()).then(
        (reply) => request.respond(JSON.stringify(reply)),
        () => {},
      ),
  });
serve('shop.create', async ({ id }) => {
  await manager.streams.add({ name: `TENANT${id}` });
  await manager.consumers.add(`TENANT${id}`, { durable_name: 'billing', ack_policy: 'explicit' });
  return {};
});
serve('shop.list', async () => ({
  consumers: (await manager.streams.list().next()).map(({ state }) => state.consumer_count),
}));
