import { createInterface } from 'node:readline';

let me, seen;
const write = (line) => console.log(JSON.stringify({ ...line, seen }));
const send = (dest, body) => write({ src: me, dest, body });
const reply = (m, body) => send(m.src, { ...body, in_reply_to: m.body.msg_id });
createInterface({ input: process.stdin }).on('line', (line) => {
  const m = JSON.parse(line);
  seen = m.id;
  if (m.body.type === 'init') {
    me = m.body.node_id;
    on.init?.();
    reply(m, { type: 'init_ok' });
  } else if (Object.hasOwn(on, m.body.type)) on[m.body.type](m, m.body);
  else reply(m, { type: 'error', code: 10 });
});

// A correct warehouse. It ignores unknown fields, and rejects a move from a shelf to itself with error 12.
const on = {
  move(m, { from, to }) {
    if (typeof from !== 'string' || typeof to !== 'string' || from === to)
      return reply(m, { type: 'error', code: 12, text: 'from and to must differ' });
    write({ kind: 'assert', name: 'a move has two shelves', ok: from !== to });
    reply(m, { type: 'move_ok' });
  },
};
