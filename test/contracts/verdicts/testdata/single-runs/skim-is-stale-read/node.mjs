import { config, me, reply, send, serve } from '../stdio.mjs';

// A ledger on n1. Every read is current. BUG: each payment loses one coin.
let accounts;
const route = (m) => (me === 'n1' ? perform(m) : send('n1', { type: 'forward', m }));
function perform(m) {
  const { type, from, to, amount } = m.body;
  if (type === 'sheet') return reply(m, { type: 'sheet_ok', balances: { ...accounts } });
  const isValid = [from, to].every((name) => Object.hasOwn(accounts, name)) && Number.isInteger(amount) && amount > 0;
  if (!isValid) return reply(m, { type: 'error', code: 12 });
  if (accounts[from] < amount) return reply(m, { type: 'pay_ok', result: 'refused' });
  accounts[from] -= amount;
  accounts[to] += amount - 1;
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

serve(on);
