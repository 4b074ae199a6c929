async function call(url, options) {
  const response = await fetch(url, { ...options, signal: AbortSignal.timeout(1500) });
  if (!response.ok) throw new Error(`${response.status} ${await response.text()}`);
  return response.json();
}

export default {
  open: ({ host, ports }) => `http://${host}:${ports.http}`,

  async invoke(api, { type, element, item }) {
    if (type === 'add')
      return call(`${api}/orders`, { method: 'POST', body: JSON.stringify({ reference: element, item }) });
    const { orders } = await call(`${api}/audit`);
    return { value: orders.filter(({ shipped }) => shipped).map(({ reference }) => reference) };
  },
};
