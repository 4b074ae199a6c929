// Issues unique IDs. config.bug selects what it also sends to the other nodes.
import { createInterface } from 'node:readline';

let [me, peers, mode, count] = ['', [], 'none', 0];
const send = (dest, body) => console.log(JSON.stringify({ src: me, dest, body }));
const ping = (dest, fields) => send(dest, { type: 'ping', ...fields });

const ON_PING = {
  none() {},
  heartbeats: (src) => send(src, { type: 'pong' }),
  bounce: (src) => ping(src),
  large: (src) => ping(src, { fill: 'x'.repeat(200_000) }),
};

createInterface({ input: process.stdin }).on('line', (line) => {
  const { src, dest, body } = JSON.parse(line);
  const reply = (fields) => send(src, { type: `${body.type}_ok`, in_reply_to: body.msg_id, ...fields });
  if (body.type === 'init') {
    [me, peers, mode] = [dest, body.node_ids.filter((id) => id !== dest), body.config.bug];
    if (mode === 'heartbeats') setInterval(() => peers.map((peer) => ping(peer)), 1);
    reply();
  } else if (body.type === 'generate') {
    reply({ id: `${me}-${count++}` });
    ping(peers[0]);
  } else if (body.type === 'ping') ON_PING[mode](src);
});
