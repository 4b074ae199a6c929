export default {
  open: ({ host, ports }) => `http://${host}:${ports.http}`,
  async invoke(api, { type, ...body }) {
    const { status } = await fetch(`${api}/${type}`, {
      method: 'POST',
      body: JSON.stringify(body),
      signal: AbortSignal.timeout(900),
    });
    return { status };
  },
};
