// Bug: each attempt has a new idempotency key, so paying again after a crash charges twice.
// Fix: the bill determines the key.
const { randomUUID } = require('node:crypto');
const { callProvider, FIXED, serve, transact } = require('../framework.cjs');

serve({
  'POST /pay': () =>
    transact(async (query) => {
      const [{ status }] = await query('SELECT status FROM bills WHERE id = 1 FOR UPDATE');
      if (status === 'paid') return [200];
      const headers = { 'Idempotency-Key': FIXED ? 'bill-1' : randomUUID() };
      const charge = await callProvider('/charges', { bill: 1, amount: 50 }, headers);
      await query("UPDATE bills SET status = 'paid', charge_id = $1 WHERE id = 1", charge.id);
      return [200];
    }),
});
