// Bug: the job ignores that its claim changed no row, and ships an order that was cancelled and refunded.
// Fix: it ships only if it has the claim.
const { FIXED, query, serve, transact } = require('../../../../../../bench/comparing/kinds/framework.cjs');

const DELAY_MS = 100;

function ship(id) {
  return transact(async (query) => {
    const claimed = await query("UPDATE orders SET state = 'shipped' WHERE id = $1 AND state = 'new' RETURNING id", id);
    if (claimed.length > 0 || !FIXED) await query('INSERT INTO shipments VALUES ($1)', id);
  }).catch(recoverLater);
}

/** Ships the orders whose jobs a crash or a lost connection has ended. */
async function recover() {
  for (const { id } of await query("SELECT id FROM orders WHERE state = 'new'")) await ship(id);
}

function recoverLater() {
  setTimeout(() => recover().catch(recoverLater), DELAY_MS);
}

recoverLater();

serve({
  async 'POST /orders'() {
    try {
      const [order] = await query("INSERT INTO orders (state) VALUES ('new') RETURNING id");
      setTimeout(ship, DELAY_MS, order.id);
      return [200, order];
    } catch (error) {
      recoverLater();
      throw error;
    }
  },
  async 'POST /cancel'({ id }) {
    const cancelled = await query(
      "UPDATE orders SET state = 'cancelled', refunded = true WHERE id = $1 AND state = 'new' RETURNING id",
      id,
    );
    return [cancelled.length > 0 ? 200 : 409];
  },
});
