export default {
  open: ({ host, ports }) => `http://${host}:${ports.http}`,
  async invoke(api, { type, element = '' }) {
    const response = await fetch(`${api}/${element}`, { method: type === 'add' ? 'POST' : 'GET' });
    const value = await response.json();
    return type === 'add' ? undefined : { value };
  },
};
