// A ledger that n1 keeps. Its replies have no evidence of their order, and a lost message leaves a payment in doubt.
import { createInterface } from 'node:readline';

let self;
let balances;

const send = (dest, body) => console.log(JSON.stringify({ src: self, dest, body }));
const exists = (account) => Object.hasOwn(balances, account);

function execute({ type, account, from, to, amount }) {
  if (type === 'look' && exists(account)) return { type: 'look_ok', balance: balances[account] };
  if (type !== 'pay') return { type: 'error', code: type === 'look' ? 12 : 10 };
  const isValid =
    exists(from) && exists(to) && Number.isInteger(amount) && (amount > 0 || process.argv[2] === 'any-sign');
  if (!isValid) return { type: 'error', code: 12 };
  if (balances[from] < amount) return { type: 'pay_ok', result: 'refused' };
  balances[from] -= amount;
  balances[to] += amount;
  return { type: 'pay_ok', result: 'applied' };
}

createInterface({ input: process.stdin }).on('line', (line) => {
  const { src, body } = JSON.parse(line);
  if (body.type === 'init') {
    self = body.node_id;
    balances = { ...body.config.balances };
    send(src, { type: 'init_ok', in_reply_to: body.msg_id });
  } else if (body.type === 'forward') {
    const reply = { ...execute(body.request), in_reply_to: body.request.msg_id };
    send(src, { type: 'back', client: body.client, reply });
  } else if (body.type === 'back') send(body.client, body.reply);
  else send('n1', { type: 'forward', client: src, request: body });
});
