// Bug: a transfer can commit between the reads of the two balances, which then have a wrong sum.
// Fix: both reads use one snapshot.
const { FIXED, query, serve, transact } = require('../framework.cjs');

async function readBalances(query) {
  const [checking] = await query('SELECT balance FROM accounts WHERE id = 1');
  const [savings] = await query('SELECT balance FROM accounts WHERE id = 2');
  return [200, { checking: checking.balance, savings: savings.balance }];
}

serve({
  'GET /balances': () => (FIXED ? transact(readBalances, 'REPEATABLE READ') : readBalances(query)),
  'POST /transfer': () =>
    transact(async (query) => {
      await query('UPDATE accounts SET balance = balance - 5 WHERE id = 1');
      await query('UPDATE accounts SET balance = balance + 5 WHERE id = 2');
      return [200];
    }),
});
