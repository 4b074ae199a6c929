export default {
  open: ({ host, ports }) => `http://${host}:${ports.http}`,
  async invoke(api) {
    const response = await fetch(api, { method: 'POST' });
    if (!response.ok) throw new Error(await response.text());
    return { id: await response.text() };
  },
};
