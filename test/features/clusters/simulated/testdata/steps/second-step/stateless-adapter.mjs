async function call(url, options) {
  const response = await fetch(url, { ...options, signal: AbortSignal.timeout(900) });
  if (response.status >= 500) throw new Error(`${response.status}`);
  return { status: response.status, body: await response.json() };
}

export default {
  open: ({ host, ports }) => `http://${host}:${ports.http}`,
  async invoke(api, { type, token, ...args }) {
    if (type === 'list') return (await call(`${api}/bookings`)).body;
    const options = { method: 'POST', headers: { Authorization: `Bearer ${token}` }, body: JSON.stringify(args) };
    const post = () => call(`${api}/${type}`, options);
    return post().catch(post);
  },
};
