// Correct: an advisory lock covers the read and the write.
const { serve, transact } = require('../framework.cjs');

serve({
  'POST /deposit': ({ amount }) =>
    transact(async (query) => {
      await query('SELECT pg_advisory_xact_lock(1)');
      const [{ balance }] = await query('SELECT balance FROM accounts WHERE id = 1');
      await query('UPDATE accounts SET balance = $1 WHERE id = 1', balance + amount);
      return [200, { balance: balance + amount }];
    }),
});
