// A parcel passes through five consumers of one stream. Only the last is wrong: it acknowledges before it records the parcel.
import { connect } from 'nats';

const stages = ['scan', 'weigh', 'label', 'sort', 'load'];
const nats = await connect({
  servers: process.env.NATS_URL,
  token: process.env.NATS_TOKEN,
  maxReconnectAttempts: -1,
  reconnectTimeWait: 100,
});
const [js, manager] = [nats.jetstream(), await nats.jetstreamManager()];
const retry = async (action) => {
  for (;;)
    try {
      return await action();
    } catch {
      await new Promise((resolve) => setTimeout(resolve, 200));
    }
};
await retry(() => manager.streams.add({ name: 'PARCELS', subjects: ['parcel.*'] }));
const loaded = await retry(() => js.views.kv('loaded'));

for (const [i, stage] of stages.entries()) {
  const config = { durable_name: stage, filter_subject: `parcel.${stage}`, ack_policy: 'explicit', ack_wait: 2e9 };
  await retry(() => manager.consumers.add('PARCELS', config));
  const consumer = await retry(() => js.consumers.get('PARCELS', stage));
  await consumer.consume({
    callback: async (message) => {
      const [id, next] = [message.string(), stages[i + 1]];
      if (next) {
        await retry(() => js.publish(`parcel.${next}`, id, { msgID: `${next}-${id}` }));
        message.ack();
      } else {
        message.ack(); // the bug
        await retry(() => loaded.put(`p${id}`, 'yes'));
      }
    },
  });
}
console.log('consuming');
