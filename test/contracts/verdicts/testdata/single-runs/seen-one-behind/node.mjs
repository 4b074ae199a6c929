// A correct lock: n1 grants it to one node at a time. `seen` is "the id of the last handled line", as the guide says.
import { createInterface } from 'node:readline';

let me, seen;
const jobs = [],
  queue = [];
const write = (line) => console.log(JSON.stringify({ ...line, seen }));
const send = (dest, body) => write({ src: me, dest, body });
const reply = (m, body) => send(m.src, { ...body, in_reply_to: m.body.msg_id });
const on = {
  init(m) {
    me = m.body.node_id;
    reply(m, { type: 'init_ok' });
  },
  work(m) {
    jobs.push(m);
    send('n1', { type: 'want' });
  },
  want(m) {
    if (queue.push(m.src) === 1) send(m.src, { type: 'grant' });
  },
  grant() {
    write({ kind: 'locked' });
    reply(jobs.shift(), { type: 'work_ok' });
    write({ kind: 'unlocked' });
    send('n1', { type: 'release' });
  },
  release() {
    queue.shift();
    if (queue.length > 0) send(queue[0], { type: 'grant' });
  },
};
createInterface({ input: process.stdin }).on('line', (line) => {
  const m = JSON.parse(line);
  (on[m.body.type] ?? (() => reply(m, { type: 'error', code: 10 })))(m);
  seen = m.id; // Now the line has been handled.
});
