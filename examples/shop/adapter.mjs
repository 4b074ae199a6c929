/** Throws after an error or a timeout. Touchstone then allows that the request may or may not have taken effect. */
async function call(url, body) {
  const post = body && { method: 'POST', body: JSON.stringify(body) };
  const response = await fetch(url, { ...post, signal: AbortSignal.timeout(1500) });
  if (!response.ok) throw new Error(`${response.status} ${await response.text()}`);
  return response.json();
}

export default {
  open: ({ host, ports }) => `http://${host}:${ports.http}`,

  async invoke(api, { type, element, item }) {
    if (type === 'add') return void (await call(`${api}/orders`, { id: element, item }));
    if (type === 'read') return { value: await call(`${api}/shipments`) };
    return { sales: await call(`${api}/sales`) };
  },
};
