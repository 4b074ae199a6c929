export default {
  open: ({ host, ports }) => `http://${host}:${ports.http}`,
  async invoke(api, { type, ...body }) {
    const response = await fetch(`${api}/${type}`, {
      method: 'POST',
      body: JSON.stringify(body),
      signal: AbortSignal.timeout(900),
    });
    if (response.status >= 500) throw new Error(`${response.status} ${await response.text()}`);
    return { status: response.status, body: await response.json() };
  },
};
