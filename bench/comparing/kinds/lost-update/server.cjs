// Bug: a deposit reads the balance and writes it back.
// Fix: one statement adds the amount.
const { FIXED, query, serve } = require('../framework.cjs');

async function deposit({ amount }) {
  const [{ balance }] = await query('SELECT balance FROM accounts WHERE id = 1');
  await query('UPDATE accounts SET balance = $1 WHERE id = 1', balance + amount);
  return [200, { balance: balance + amount }];
}

async function depositFixed({ amount }) {
  const [account] = await query('UPDATE accounts SET balance = balance + $1 WHERE id = 1 RETURNING balance', amount);
  return [200, account];
}

serve({ 'POST /deposit': FIXED ? depositFixed : deposit });
