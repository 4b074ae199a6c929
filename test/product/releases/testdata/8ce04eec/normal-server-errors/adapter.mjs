export default {
  open: ({ host, ports }) => `http://${host}:${ports.http}`,
  async invoke(api, { type, key, value = '' }) {
    const response = await fetch(`${api}/${key}/${value}`, { method: type === 'write' ? 'PUT' : 'GET' });
    const text = await response.text();
    if (text === 'no room') return { error: 'failed', text };
    if (text === 'no such key') return { value: null };
    if (!response.ok) throw new Error(text);
    return { value: Number(text) };
  },
};
