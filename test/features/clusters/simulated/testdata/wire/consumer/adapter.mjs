import { connect } from 'nats';

export default {
  open: (_, { groups: { broker } }) =>
    connect({ servers: `${broker[0].host}:${broker[0].ports.client}`, reconnect: false }),
  close: (nc) => nc.close(),
  async invoke(nc, { type, id }) {
    const js = nc.jetstream({ timeout: 500 });
    if (type === 'order') return void (await js.publish('orders.created', JSON.stringify(id)));
    const kv = await js.views.kv('shop', { bindOnly: true });
    return { shipped: (await kv.get('shipped'))?.json() ?? [] };
  },
};
