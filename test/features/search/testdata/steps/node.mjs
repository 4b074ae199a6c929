// Each node answers from its own copy, and sends its writes to the others in the background.
import { createInterface } from 'node:readline';

let self,
  peers,
  seen = 0;
const out = (line) => console.log(JSON.stringify({ ...line, seen }));
const send = (dest, body) => out({ src: self, dest, body });
const reply = ({ src, body }, more) => send(src, { type: `${body.type}_ok`, in_reply_to: body.msg_id, ...more });
const init = (m) => {
  self = m.body.node_id;
  peers = m.body.node_ids.filter((n) => n !== self);
  reply(m);
};
const data = {};
const on = {
  init,
  write(m) {
    data[m.body.key] = m.body.value;
    for (const p of peers) send(p, { type: 'copy', key: m.body.key, value: m.body.value });
    reply(m);
  },
  copy({ body }) {
    data[body.key] = body.value;
  },
  read(m) {
    reply(m, { value: data[m.body.key] ?? null });
  },
};
createInterface({ input: process.stdin }).on('line', (line) => {
  const m = JSON.parse(line);
  seen = m.id;
  on[m.body.type](m);
});
