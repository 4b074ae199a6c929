// Bug: a slow read puts the old price back into the cache, for 300 s.
// Fix: the key contains the product's version. No entry has to be deleted, so a crash cannot leave a stale one either.
const { connectRedis, FIXED, query, serve, transact } = require('../framework.cjs');

const cache = connectRedis();

async function show() {
  const cached = await cache.get('product:1');
  if (cached) return [200, JSON.parse(cached)];
  const [product] = await query('SELECT * FROM products WHERE id = 1');
  await cache.set('product:1', JSON.stringify(product), 'EX', 300);
  return [200, product];
}

async function reprice({ price }) {
  await query('UPDATE products SET price = $1 WHERE id = 1', price);
  await cache.del('product:1');
  return [200];
}

async function showFixed() {
  const [current] = await query('SELECT version FROM versions WHERE product_id = 1');
  const cached = await cache.get(`product:1:v${current.version}`);
  if (cached) return [200, JSON.parse(cached)];
  const [{ version, ...product }] = await query(
    'SELECT id, price, version FROM products JOIN versions ON product_id = id WHERE id = 1',
  );
  await cache.set(`product:1:v${version}`, JSON.stringify(product), 'EX', 300);
  return [200, product];
}

function repriceFixed({ price }) {
  return transact(async (query) => {
    await query('UPDATE products SET price = $1 WHERE id = 1', price);
    await query('UPDATE versions SET version = version + 1 WHERE product_id = 1');
    return [200];
  });
}

serve({ 'GET /price': FIXED ? showFixed : show, 'PUT /price': FIXED ? repriceFixed : reprice });
