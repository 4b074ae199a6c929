// A serializable bank. The first node orders all transfers, and the others serve reads from a copy that is 30 ms old.
// With the argument "burst", the first node also sends 60 MB, once. With "large" or "deep", it sends one such message.
// With "unsteady", its messages differ from run to run.
import { createInterface } from 'node:readline';

const [mode] = process.argv.slice(2);
let id, primary, followers, balances;
let version = 0;
let hasBurst = false;
const send = (dest, body) => console.log(JSON.stringify({ src: id, dest, body }));
const reply = (client, request, fields) =>
  send(client, { type: `${request.type}_ok`, in_reply_to: request.msg_id, ...fields });

function transfer(client, request) {
  const { from, to, amount } = request;
  if (mode === 'burst' && !hasBurst)
    for (let part = 0; part < 120; part++) send(followers[0], { type: 'chunk', data: 'x'.repeat(500_000) });
  if (mode === 'large') send(followers[0], { type: 'chunk', data: 'x'.repeat(2e6) });
  if (mode === 'deep') send(followers[0], { type: 'chunk', data: JSON.parse('['.repeat(70) + ']'.repeat(70)) });
  hasBurst = true;
  if (balances[from] < amount) return reply(client, request, { result: 'refused' });
  balances[from] -= amount;
  balances[to] += amount;
  const copy = { type: 'copy', balances: { ...balances }, version: ++version };
  if (mode === 'unsteady') copy.memory = process.memoryUsage().heapUsed;
  for (const follower of followers) setTimeout(() => send(follower, copy), 30);
  reply(client, request, { result: 'applied' });
}

createInterface({ input: process.stdin }).on('line', (line) => {
  const { src, body } = JSON.parse(line);
  if (body.type === 'init') {
    [id, [primary, ...followers], balances] = [body.node_id, body.node_ids, body.config.balances];
    reply(src, body, {});
  } else if (body.type === 'copy') {
    if (body.version > version) ({ balances, version } = body);
  } else if (body.type === 'forward') transfer(body.client, body.request);
  else if (body.type === 'read') reply(src, body, { balances });
  else if (body.type === 'balance') reply(src, body, { balance: balances[body.account] });
  else if (body.type === 'transfer' && id === primary) transfer(src, body);
  else if (body.type === 'transfer') send(primary, { type: 'forward', client: src, request: body });
});
