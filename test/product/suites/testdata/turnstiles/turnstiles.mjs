// n1 counts the visitors. Another turnstile passes each request on, and again every 35 s until n1 has answered.
import { createInterface } from 'node:readline';

let visitors = 0;
let tickets = 0;
const counted = new Set();
const open = new Map();
function serve({ type, delta }, ticket) {
  if (type === 'visitors') return { type: 'visitors_ok', value: visitors };
  if (type !== 'enter') return { type: 'error', code: 10 };
  if (!Number.isSafeInteger(delta)) return { type: 'error', code: 12 };
  if (!counted.has(ticket)) visitors += delta;
  counted.add(ticket);
  return { type: 'enter_ok' };
}
createInterface({ input: process.stdin }).on('line', (line) => {
  const { src, dest: me, body } = JSON.parse(line);
  const send = (dest, body) => console.log(JSON.stringify({ src: me, dest, body }));
  const reply = (fields) => send(src, { ...fields, in_reply_to: body.msg_id });
  if (body.type === 'init') return reply({ type: 'init_ok' });
  if (body.type === 'pass')
    return send(src, { type: 'back', ticket: body.ticket, answer: serve(body.request, body.ticket) });
  if (body.type === 'back') {
    open.get(body.ticket)?.(body.answer);
    return open.delete(body.ticket);
  }
  const ticket = `${me}-${++tickets}`;
  if (me === 'n1') return reply(serve(body, ticket));
  open.set(ticket, reply);
  (function pass() {
    if (!open.has(ticket)) return;
    send('n1', { type: 'pass', ticket, request: body });
    setTimeout(pass, 35_000);
  })();
});
