import { connect } from 'nats';

export default {
  open: () => connect({ servers: process.env.NATS_URL, token: process.env.NATS_TOKEN }),
  close: (nats) => nats.close(),
  async invoke(nats, { type, id }) {
    if (type === 'send')
      return void (await nats.jetstream().publish('parcel.scan', String(id), { msgID: `first-${id}` }));
    const { state } = await (await nats.jetstreamManager()).streams.info('KV_loaded', { subjects_filter: '>' });
    return { loaded: Object.keys(state.subjects ?? {}).map((subject) => Number(subject.split('.p')[1])) };
  },
};
