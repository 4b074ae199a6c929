// Bug: the charge has no idempotency key, so a crash before the commit and a retry charge twice.
// Fix: the order determines the key.
const { callProvider, FIXED, serve, transact } = require('../framework.cjs');

serve({
  'POST /pay': ({ order }) =>
    transact(async (query) => {
      const [{ status }] = await query('SELECT status FROM orders WHERE id = $1 FOR UPDATE', order);
      if (status !== 'paid') {
        const headers = FIXED ? { 'Idempotency-Key': `order-${order}` } : {};
        const charge = await callProvider('/charges', { order, amount: 50 }, headers);
        await query("UPDATE orders SET status = 'paid', charge_id = $2 WHERE id = $1", order, charge.id);
      }
      return [200, { order, status: 'paid' }];
    }),
});
