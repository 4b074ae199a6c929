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

// Registers on n1. BUG: a node that has not heard from n1 in time serves the request from its own, empty copy.
const data = new Map();
const waiting = new Map();
let count = 0;
function perform({ type, key, value }) {
  if (type === 'read') return { type: 'read_ok', value: data.get(key) ?? null };
  data.set(key, value);
  return { type: 'write_ok' };
}
function finish(id, result) {
  const m = waiting.get(id);
  if (waiting.delete(id)) reply(m, result ?? perform(m.body));
}
function route(m) {
  if (m.body.key === undefined || (m.body.type === 'write' && m.body.value === undefined))
    return reply(m, { type: 'error', code: 12 });
  if (me === 'n1') return reply(m, perform(m.body));
  waiting.set(++count, m);
  send('n1', { type: 'forward', id: count, request: m.body });
  setTimeout(finish, 1000, count);
}
const on = {
  read: route,
  write: route,
  forward: (m, { id, request }) => send(m.src, { type: 'done', id, result: perform(request) }),
  done: (_m, { id, result }) => finish(id, result),
};
