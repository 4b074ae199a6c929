// One grow-only guest list for each party. A node tells all others about each guest that it has accepted.
import { createInterface } from 'node:readline';

const parties = new Map();
let others;
createInterface({ input: process.stdin }).on('line', (line) => {
  const { src, dest: me, body } = JSON.parse(line);
  const { type, party, guest } = body;
  const send = (dest, body) => console.log(JSON.stringify({ src: me, dest, body }));
  const reply = (fields) => send(src, { ...fields, in_reply_to: body.msg_id });
  if (type === 'init') {
    others = body.node_ids.filter((node) => node !== me);
    return reply({ type: 'init_ok' });
  }
  if (!['invite', 'guests', 'invited'].includes(type)) return reply({ type: 'error', code: 10 });
  if (party === undefined || (type === 'invite' && guest === undefined)) return reply({ type: 'error', code: 12 });
  const list = parties.getOrInsert(party, new Set());
  if (type === 'guests') return reply({ type: 'guests_ok', names: [...list] });
  list.add(guest);
  if (type === 'invited') return;
  for (const node of others) send(node, { type: 'invited', party, guest });
  reply({ type: 'invite_ok' });
});
