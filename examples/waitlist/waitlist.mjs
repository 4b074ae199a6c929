// A waiting list for a few seats. n1 applies each update, and sends the new list to the other nodes.
// With `reads: local`, a node serves `list` from its own copy, which may be old. The setting `bug` plants a bug.
import { createInterface } from 'node:readline';

const PRIMARY = 'n1';

let self;
let peers;
let config;
let list = { admitted: [], waiting: [] };

const send = (dest, body) => console.log(JSON.stringify({ src: self, dest, body }));
const reply = ({ src, body }, fields) => send(src, { type: `${body.type}_ok`, in_reply_to: body.msg_id, ...fields });
const reject = ({ src, body }, code, text) => send(src, { type: 'error', in_reply_to: body.msg_id, code, text });
const hasSeatFor = (guest) => list.admitted.includes(guest) || list.admitted.length < config.seats;

function join(guest) {
  if (![...list.admitted, ...list.waiting].includes(guest))
    (hasSeatFor(guest) ? list.admitted : list.waiting).push(guest);
  return { admitted: list.admitted.includes(guest) };
}

function leave(guest) {
  const admitted = list.admitted.filter((other) => other !== guest);
  const waiting = list.waiting.filter((other) => other !== guest);
  if (admitted.length < config.seats && waiting.length > 0)
    admitted.push(config.bug === 'last-moves-up' ? waiting.pop() : waiting.shift());
  list = { admitted, waiting };
  return {};
}

/** Runs on the primary. */
function perform({ type, guest }) {
  if (type === 'list') return list;
  const result = type === 'join' ? join(guest) : leave(guest);
  for (const peer of peers) send(peer, { type: 'copy', list });
  return result;
}

function serve(request) {
  const { type, guest } = request.body;
  if (type !== 'list' && typeof guest !== 'string') return reject(request, 12, 'guest must be a string');
  if (type === 'list' && config.bug === 'list-in-two-parts') {
    const admitted = [...list.admitted];
    return setTimeout(() => reply(request, { admitted, waiting: list.waiting }), 5);
  }
  if (self === PRIMARY || (type === 'list' && config.reads === 'local')) return reply(request, perform(request.body));
  if (type === 'join' && config.bug === 'seat-checked-locally')
    return send(PRIMARY, { type: 'forward', request, guess: { admitted: hasSeatFor(guest) } });
  if (type !== 'list' && config.bug === 'reply-before-copy')
    return send(PRIMARY, { type: 'forward', request, isDirect: true });
  send(PRIMARY, { type: 'forward', request });
}

const handlers = {
  init(request) {
    self = request.body.node_id;
    peers = request.body.node_ids.filter((node) => node !== self);
    config = request.body.config;
    reply(request, {});
  },
  join: serve,
  leave: serve,
  list: serve,
  forward({ src, body: { request, guess, isDirect } }) {
    const result = { ...perform(request.body), ...guess };
    // The copy has gone ahead on the same link, so the client's node has the update before the client hears of it.
    if (isDirect) reply(request, result);
    else send(src, { type: 'done', request, result });
  },
  done: ({ body }) => reply(body.request, body.result),
  copy({ body }) {
    list = body.list;
  },
};

createInterface({ input: process.stdin }).on('line', (line) => {
  const message = JSON.parse(line);
  const { type } = message.body;
  if (Object.hasOwn(handlers, type)) handlers[type](message);
  else reject(message, 10, `unknown type ${type}`);
});
