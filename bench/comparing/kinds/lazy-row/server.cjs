// Bug: two requests can each create a cart. The read also creates the cart if there is none.
// Fix: a lock on the owner covers the check and the insert.
const { FIXED, query, serve, transact } = require('../framework.cjs');

async function findOrCreateCart(query) {
  const [cart] = await query("SELECT * FROM carts WHERE owner = 'ann'");
  return cart ?? (await query("INSERT INTO carts (owner) VALUES ('ann') RETURNING *"))[0];
}

function getCart() {
  if (!FIXED) return findOrCreateCart(query);
  return transact(async (query) => {
    await query("SELECT pg_advisory_xact_lock(hashtext('ann'))");
    return findOrCreateCart(query);
  });
}

serve({
  'GET /cart': async () => [200, await getCart()],
  async 'POST /cart'({ count }) {
    await query('INSERT INTO cart_items (cart_id, count) VALUES ($1, $2)', (await getCart()).id, count);
    return [201];
  },
});
