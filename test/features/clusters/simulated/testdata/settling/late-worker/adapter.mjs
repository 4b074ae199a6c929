export default {
  open: ({ host, ports }) => `http://${host}:${ports.http}`,
  invoke: async (api, { type, id }) =>
    (await fetch(`${api}/${id ?? ''}`, { method: type === 'like' ? 'POST' : 'GET' })).json(),
};
