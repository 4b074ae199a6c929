// Bug: opposite transfers lock their rows in opposite orders, and one ends with 500.
// Fix: both rows are locked first, in the order of their IDs.
const { FIXED, serve, transact } = require('../framework.cjs');

serve({
  async 'POST /transfer'({ source, target }) {
    if (source === target) return [400];
    await transact(async (query) => {
      if (FIXED) await query('SELECT id FROM accounts WHERE id IN ($1, $2) ORDER BY id FOR UPDATE', source, target);
      await query('UPDATE accounts SET balance = balance - 5 WHERE id = $1', source);
      await query('UPDATE accounts SET balance = balance + 5 WHERE id = $1', target);
    });
    return [200];
  },
});
