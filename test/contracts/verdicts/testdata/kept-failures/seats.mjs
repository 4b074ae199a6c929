// Seats are booked at n1. Other nodes forward, and send a request again if no answer comes.
// The variable STAGE stands for the edits of a developer.
import { createInterface } from 'node:readline';

const STAGE = process.env.STAGE ?? 'buggy';
const FORWARD = STAGE === 'renamed' ? 'relay' : 'forward';
const booked = [];
const waiting = new Set();
let self;
let isFrozen = false;
const send = (dest, body) => console.log(JSON.stringify({ src: self, dest, body }));

function apply({ type, id }) {
  // A bad fix: after a duplicate, n1 refuses everything for good.
  isFrozen ||= STAGE === 'frozen' && booked.includes(id);
  if (isFrozen) return { type: 'error', code: 11, text: 'frozen after a duplicate' };
  if (type === 'list') return { type: 'list_ok', booked };
  // The bug: a request that is sent again is booked twice.
  if (STAGE !== 'fixed' || !booked.includes(id)) booked.push(id);
  return { type: 'book_ok' };
}

function forward(client, request) {
  const key = `${client} ${request.msg_id}`;
  waiting.add(key);
  (function attempt() {
    if (!waiting.has(key)) return;
    send('n1', { type: FORWARD, client, request });
    setTimeout(attempt, 300);
  })();
}

createInterface({ input: process.stdin }).on('line', (line) => {
  const { src, body } = JSON.parse(line);
  if (body.type === 'init') {
    self = body.node_id;
    send(src, { type: 'init_ok', in_reply_to: body.msg_id });
  } else if (body.type === FORWARD)
    send(src, {
      type: `${FORWARD}_done`,
      client: body.client,
      reply: { ...apply(body.request), in_reply_to: body.request.msg_id },
    });
  else if (body.type === `${FORWARD}_done`)
    waiting.delete(`${body.client} ${body.reply.in_reply_to}`) && send(body.client, body.reply);
  else if (self === 'n1') send(src, { ...apply(body), in_reply_to: body.msg_id });
  else forward(src, body);
});
