// Bugs: /total reads the accounts in two statements, and opposite transfers lock them in opposite orders.
// Fix: one statement reads both accounts, and a transfer locks both in the order of their IDs.
const { FIXED, query, serve, transact } = require('../../../../../../bench/comparing/kinds/framework.cjs');

const readBalance = async (id) => (await query('SELECT balance FROM accounts WHERE id = $1', id))[0].balance;

function transfer(source, target) {
  return transact(async (query) => {
    if (FIXED) await query('SELECT id FROM accounts ORDER BY id FOR UPDATE');
    await query('UPDATE accounts SET balance = balance - 10 WHERE id = $1', source);
    await query('UPDATE accounts SET balance = balance + 10 WHERE id = $1', target);
    return [200];
  });
}

serve({
  async 'GET /total'() {
    if (FIXED) return [200, (await query('SELECT sum(balance)::int AS total FROM accounts'))[0]];
    return [200, { total: (await readBalance(1)) + (await readBalance(2)) }];
  },
  'POST /pay': () => transfer(1, 2),
  'POST /repay': () => transfer(2, 1),
});
