import assert from 'node:assert';
import { connect } from 'nats';

export default {
  open(_member, { groups }) {
    assert.equal(process.env.NATS_URL, groups.broker[0].url);
    return connect({ servers: groups.broker[0].url, token: process.env.NATS_TOKEN, reconnect: false });
  },
  close: (nats) => nats.close(),
  invoke: async (nats, request) => (await nats.request('set', JSON.stringify(request), { timeout: 1500 })).json(),
};
