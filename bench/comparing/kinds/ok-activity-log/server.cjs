// Correct: each request is logged with its duration.
const { serve, transact } = require('../framework.cjs');

serve({
  'POST /deposit': ({ amount }) =>
    transact(async (query) => {
      const start = Date.now();
      await query('UPDATE accounts SET balance = balance + $1 WHERE id = 1', amount);
      await query("INSERT INTO activity (action, duration_ms) VALUES ('deposit', $1)", Date.now() - start);
      return [200];
    }),
});
