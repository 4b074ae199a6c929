import { me, reply, send, serve } from '../stdio.mjs';

const data = {};
const route = (m) => (me === 'n1' ? perform(m) : send('n1', { type: 'forward', m }));
function perform(m) {
  const b = m.body;
  if (b.type === 'put') {
    data[b.key] = b.value;
    return reply(m, { type: 'done' });
  }
  if (b.type === 'get') return reply(m, { type: 'get_ok', value: data[b.key] ?? null });
  reply(m, { type: 'done', total: 'NaN' });
}
const on = { put: route, get: route, order: route, forward: (_, b) => perform(b.m) };

serve(on);
