import type { Adapter } from 'touchstone';

/** Throws after an error or a timeout. Touchstone then allows that the request may or may not have taken effect. */
async function call(url: string, options?: RequestInit): Promise<unknown> {
  const response = await fetch(url, { ...options, signal: AbortSignal.timeout(900) });
  if (!response.ok) throw new Error(`${response.status} ${await response.text()}`);
  return response.json();
}

export default {
  open: ({ host, ports }) => `http://${host}:${ports.http}`,

  invoke(api, { type, reference, item }) {
    if (type === 'audit') return call(`${api}/audit`);
    const headers = { 'Idempotency-Key': `order-${reference}` };
    const post = () => call(`${api}/orders`, { method: 'POST', headers, body: JSON.stringify({ reference, item }) });
    // A real client retries, and so tests whether the API allows that.
    return post().catch(post);
  },
} satisfies Adapter<string>;
