async function send(api, type) {
  const response = await fetch(`${api}/${type}`, { method: type === 'pay' ? 'POST' : 'GET' });
  return { status: response.status, body: await response.json() };
}

let previous = Promise.resolve();

export default {
  open: ({ host, ports }) => `http://${host}:${ports.http}`,
  async invoke(api, { type }, { config }) {
    if (config.mode !== 'locking-adapter') return send(api, type);
    previous = previous.then(() => send(api, type));
    return previous;
  },
};
