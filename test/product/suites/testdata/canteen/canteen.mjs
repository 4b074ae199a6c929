// n1 orders all changes, and publishes a numbered copy of the cards every 4 s. Another node answers a read from
// its copy if that is as new as the client's edition. It passes every other request on to n1.
import { createInterface } from 'node:readline';

let cards;
let edition = 0;
function answer({ type, account, amount }) {
  if (!['load', 'spend', 'credit'].includes(type)) return { type: 'error', code: 10 };
  if (typeof account !== 'string' || !Object.hasOwn(cards, account)) return { type: 'error', code: 12 };
  if (type === 'credit') return { type: 'credit_ok', balance: cards[account], edition };
  if (!Number.isSafeInteger(amount) || amount < 1) return { type: 'error', code: 12 };
  if (type === 'spend' && cards[account] < amount) return { type: 'spend_ok', result: 'refused', edition };
  cards[account] += type === 'load' ? amount : -amount;
  return { type: `${type}_ok`, result: 'applied', edition: ++edition };
}
createInterface({ input: process.stdin }).on('line', (line) => {
  const { src, dest: me, body } = JSON.parse(line);
  const send = (dest, body) => console.log(JSON.stringify({ src: me, dest, body }));
  if (body.type === 'init') {
    cards = body.config.balances;
    if (me === 'n1')
      setInterval(() => {
        for (const node of body.node_ids.slice(1)) send(node, { type: 'copy', cards, edition });
      }, 4000);
    return send(src, { type: 'init_ok', in_reply_to: body.msg_id });
  }
  if (body.type === 'copy') return body.edition > edition && ({ cards, edition } = body);
  const { client, request } = body.type === 'relay' ? body : { client: src, request: body };
  const isLocal = me === 'n1' || (request.type === 'credit' && (request.edition ?? 0) <= edition);
  if (isLocal) send(client, { ...answer(request), in_reply_to: request.msg_id });
  else send('n1', { type: 'relay', client, request });
});
