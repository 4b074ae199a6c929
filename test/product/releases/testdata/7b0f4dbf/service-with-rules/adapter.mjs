export default {
  open: ({ host, ports }) => `http://${host}:${ports.http}`,
  async invoke(api, { type, id = '' }) {
    const response = await fetch(`${api}/${id}`, { method: type === 'buy' ? 'POST' : 'GET' });
    if (response.status >= 500) throw new Error(`${response.status} ${await response.text()}`);
    return response.json();
  },
};
