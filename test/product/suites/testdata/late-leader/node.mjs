import { createInterface } from 'node:readline';

let me, config, seen;
const write = (line) => console.log(JSON.stringify({ ...line, seen }));
const send = (dest, body) => write({ src: me, dest, body });
const reply = (m, body) => send(m.src, { ...body, in_reply_to: m.body.msg_id });
createInterface({ input: process.stdin }).on('line', (line) => {
  const m = JSON.parse(line);
  seen = m.id;
  if (m.body.type === 'init') {
    ({ node_id: me, config } = m.body);
    on.init?.();
    reply(m, { type: 'init_ok' });
  } else if (Object.hasOwn(on, m.body.type)) on[m.body.type](m, m.body);
  else reply(m, { type: 'error', code: 10 });
});

// A correct register store on n1. Like a cluster that elects a leader, it answers error 11 for the first `ms` milliseconds.
const data = {};
let isReady = false;
const route = (m) => (me === 'n1' ? perform(m) : send('n1', { type: 'forward', m }));
function perform(m) {
  const { type, key, value } = m.body;
  if (!isReady) return reply(m, { type: 'error', code: 11, text: 'no leader yet' });
  if (type === 'read') return reply(m, { type: 'read_ok', value: data[key] ?? null });
  data[key] = value;
  reply(m, { type: 'write_ok' });
}
const on = {
  init: () =>
    setTimeout(() => {
      isReady = true;
    }, config.ms),
  read: route,
  write: route,
  forward: (_, b) => perform(b.m),
};
