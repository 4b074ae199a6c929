import { createInterface } from 'node:readline';

let me, config, seen;
const write = (line) => console.log(JSON.stringify({ ...line, seen }));
const send = (dest, body) => write({ src: me, dest, body });
const reply = (m, body) => send(m.src, { ...body, in_reply_to: m.body.msg_id });
createInterface({ input: process.stdin }).on('line', (line) => {
  const m = JSON.parse(line);
  seen = m.id;
  if (m.body.type === 'init') {
    ({ node_id: me, config } = m.body);
    on.init?.();
    reply(m, { type: 'init_ok' });
  } else if (Object.hasOwn(on, m.body.type)) on[m.body.type](m, m.body);
  else reply(m, { type: 'error', code: 10 });
});

// A ledger on n1. BUG: it ignores the transaction ID, so a repeated payment is booked twice.
let accounts;
const route = (m) => (me === 'n1' ? perform(m) : send('n1', { type: 'forward', m }));
function perform(m) {
  const { type, from, to, amount } = m.body;
  if (type === 'sheet') return reply(m, { type: 'sheet_ok', balances: { ...accounts } });
  const isValid = [from, to].every((name) => Object.hasOwn(accounts, name)) && Number.isInteger(amount) && amount > 0;
  if (!isValid) return reply(m, { type: 'error', code: 12 });
  if (accounts[from] < amount) return reply(m, { type: 'pay_ok', result: 'refused' });
  accounts[from] -= amount;
  accounts[to] += amount;
  reply(m, { type: 'pay_ok', result: 'applied' });
}
const on = {
  init() {
    accounts = { ...config.balances };
  },
  pay: route,
  sheet: route,
  forward: (_, b) => perform(b.m),
};
