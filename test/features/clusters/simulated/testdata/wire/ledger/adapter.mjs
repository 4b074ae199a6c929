import { connect } from 'nats';

export default {
  open: (
    _,
    {
      groups: {
        broker: [{ host, ports }],
      },
    },
  ) => connect({ servers: `${host}:${ports.client}`, reconnect: false }),
  close: (nc) => nc.close(),
  invoke: async (nc, { type, ...body }) =>
    (await nc.request(`bank.${type}`, JSON.stringify(body), { timeout: 1500 })).json(),
};
