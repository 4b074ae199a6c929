// Bug: a crash leaves the time of shipment without a label. It resembles a last-seen time, but it blocks the retry.
// Fix: both writes are in one transaction.
const { FIXED, query, serve, transact } = require('../framework.cjs');

async function ship(query) {
  const shipped = await query('UPDATE parcels SET shipped_at = now() WHERE shipped_at IS NULL RETURNING 1');
  if (shipped.length > 0) await query("INSERT INTO labels VALUES ('sent')");
  return [200];
}

serve({ 'POST /ship': () => (FIXED ? transact(ship) : ship(query)) });
