import { call } from './call.mjs';

export default {
  open: ({ host, ports }) => `${host}:${ports.http}`,
  async invoke(api, { type, element }, { config }) {
    if (type === 'read') return { value: await call(api) };
    await call(api, { element, key: config.bug === 'client' ? undefined : element });
  },
};
