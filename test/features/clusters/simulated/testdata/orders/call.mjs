/** Sends a request, and repeats it once if the connection breaks. */
export async function call(address, order) {
  const post = order && { method: 'POST', body: JSON.stringify(order) };
  const send = () => fetch(`http://${address}`, post);
  const response = await send().catch(send);
  if (!response.ok) throw new Error(`status ${response.status}`);
  return response.json();
}
