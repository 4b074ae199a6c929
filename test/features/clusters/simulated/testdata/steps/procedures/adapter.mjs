export default {
  open: ({ host, ports }) => `http://${host}:${ports.http}`,
  async invoke(api, { type, id }) {
    const response = await (type === 'list'
      ? fetch(`${api}/payments`)
      : fetch(`${api}/payments/${id}`, { method: 'POST' }));
    if (!response.ok) throw new Error(`${response.status}`);
    return response.json();
  },
};
