// A lock service. n1 grants each lock to one node at a time, in order of request.
// With --bug, n1 also takes a lock away after 2 ms, without asking its holder.
import { createInterface } from 'node:readline';

const hasBug = process.argv.includes('--bug');
const SERVER = 'n1';
const HOLD_MS = 5;

let self;
// The ID of the last message that this node has handled. It tells Touchstone what the node knew when it acted.
let seen = 0;

const write = (line) => console.log(JSON.stringify({ ...line, seen }));
const send = (dest, body) => write({ src: self, dest, body });
const reply = ({ src, body }, fields) => send(src, { type: `${body.type}_ok`, in_reply_to: body.msg_id, ...fields });

// On the server: the nodes that want each lock. The first one holds it.
const queues = { red: [], green: [] };
// On every node: the client requests that need each lock. The first one is being served.
const pending = { red: [], green: [] };

function request(lock) {
  write({ kind: 'want', lock });
  send(SERVER, { type: 'acquire', lock });
}

function grant(lock) {
  const [holder] = queues[lock];
  if (holder === undefined) return;
  send(holder.node, { type: 'grant', lock });
  if (hasBug) setTimeout(() => queues[lock][0] === holder && passOn(lock), 2);
}

function passOn(lock) {
  queues[lock].shift();
  grant(lock);
}

function finish(lock) {
  write({ kind: 'unlocked', lock });
  send(SERVER, { type: 'release', lock });
  reply(pending[lock].shift());
  if (pending[lock].length > 0) request(lock);
}

const handlers = {
  init(message) {
    self = message.body.node_id;
    reply(message);
  },
  work(message) {
    const { lock } = message.body;
    if (!Object.hasOwn(pending, lock)) return reply(message, { type: 'error', code: 12 });
    if (pending[lock].push(message) === 1) request(lock);
  },
  acquire({ src, body: { lock } }) {
    if (queues[lock].push({ node: src }) === 1) grant(lock);
  },
  grant({ body: { lock } }) {
    write({ kind: 'locked', lock });
    setTimeout(() => finish(lock), HOLD_MS);
  },
  release({ src, body: { lock } }) {
    if (queues[lock][0]?.node === src) passOn(lock);
  },
};

createInterface({ input: process.stdin }).on('line', (line) => {
  const message = JSON.parse(line);
  seen = message.id;
  if (Object.hasOwn(handlers, message.body.type)) handlers[message.body.type](message);
  else reply(message, { type: 'error', code: 10 });
});
