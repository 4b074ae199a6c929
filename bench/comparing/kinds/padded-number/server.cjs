// Bug: an order reads the stock and writes it back. Its number has six digits, so a large sequence value breaks it.
// Fix: the read locks the stock, in a transaction.
const { FIXED, query, serve, transact } = require('../framework.cjs');

async function placeOrder(query) {
  const [{ remaining }] = await query(`SELECT remaining FROM stock${FIXED ? ' FOR UPDATE' : ''}`);
  const [order] = await query(
    "INSERT INTO orders VALUES ('A-' || lpad(nextval('order_numbers')::text, 6, '0')) RETURNING number",
  );
  await query('UPDATE stock SET remaining = $1', remaining - 1);
  return [201, order];
}

serve({ 'POST /orders': () => (FIXED ? transact(placeOrder) : placeOrder(query)) });
