export default {
  open: ({ host, ports }) => `http://${host}:${ports.http}`,
  async invoke(url, request) {
    const response = await fetch(url, { method: 'POST', body: JSON.stringify(request) });
    if (!response.ok) throw new Error(await response.text());
    return response.json();
  },
};
