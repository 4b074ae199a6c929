// One node with accounts in cents.
import { createInterface } from 'node:readline';

let cents;
function answer({ type, config, from, to, amount }) {
  if (type === 'init') {
    cents = config.balances;
    return { type: 'init_ok' };
  }
  if (type === 'books') return { type: 'books_ok', balances: cents };
  if (type !== 'remit') return { type: 'error', code: 10 };
  if (!Object.hasOwn(cents, from) || !Object.hasOwn(cents, to) || !Number.isSafeInteger(amount) || amount < 1)
    return { type: 'error', code: 12 };
  if (cents[from] < amount) return { type: 'remit_ok', result: 'refused' };
  cents[from] -= amount;
  cents[to] += amount;
  return { type: 'remit_ok', result: 'applied' };
}
createInterface({ input: process.stdin }).on('line', (line) => {
  const { src, dest, body } = JSON.parse(line);
  console.log(JSON.stringify({ src: dest, dest: src, body: { ...answer(body), in_reply_to: body.msg_id } }));
});
