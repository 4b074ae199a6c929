// The node protocol on stdio, for the nodes in the folders beside this file.
import { createInterface } from 'node:readline';

export let me, peers, config;
let seen;
export const write = (line) => console.log(JSON.stringify({ ...line, seen }));
export const send = (dest, body) => write({ src: me, dest, body });
export const reply = (m, body) => send(m.src, { ...body, in_reply_to: m.body.msg_id });

export function serve(on) {
  createInterface({ input: process.stdin }).on('line', (line) => {
    const m = JSON.parse(line);
    seen = m.id;
    if (m.body.type !== 'init') return on[m.body.type](m, m.body);
    ({ node_id: me, config } = m.body);
    peers = m.body.node_ids.filter((id) => id !== me);
    on.init?.();
    if (config.startMs === undefined) reply(m, { type: 'init_ok' });
    else setTimeout(() => reply(m, { type: 'init_ok' }), config.startMs);
  });
}
