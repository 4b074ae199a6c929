export default {
  open: ({ host, ports }) => `http://${host}:${ports.http}`,
  async invoke(api, request) {
    const options = { method: 'POST', body: JSON.stringify(request), signal: AbortSignal.timeout(1500) };
    const response = await fetch(`${api}/${request.type}`, options);
    if (response.status >= 500) throw new Error(`${response.status} ${await response.text()}`);
    return response.json();
  },
};
