// Bug: a crash leaves the debit without the purchase. It resembles a counter of attempts, but it never expires.
// Fix: both writes are in one transaction.
const { FIXED, query, serve, transact } = require('../framework.cjs');

async function buy(query) {
  await query('UPDATE tallies SET n = n + 1');
  await query("INSERT INTO labels VALUES ('debit')");
  return [200];
}

serve({ 'POST /buy': () => (FIXED ? transact(buy) : buy(query)) });
