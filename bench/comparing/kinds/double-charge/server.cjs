// Bug: two clicks on "pay" charge the card twice.
// Fix: the order is locked, and the charge has an idempotency key, so that paying again after a fault is safe.
const { callProvider, FIXED, query, serve, transact } = require('../framework.cjs');

async function pay(query, order) {
  const [{ status }] = await query(`SELECT status FROM orders WHERE id = $1${FIXED ? ' FOR UPDATE' : ''}`, order);
  if (status === 'paid') return [409, { error: 'already paid' }];
  const headers = FIXED ? { 'Idempotency-Key': `order-${order}` } : {};
  const charge = await callProvider('/charges', { order, amount: 50 }, headers);
  await query("UPDATE orders SET status = 'paid', charge_id = $2 WHERE id = $1", order, charge.id);
  return [200, { order, status: 'paid' }];
}

serve({ 'POST /pay': ({ order }) => (FIXED ? transact((query) => pay(query, order)) : pay(query, order)) });
