// Bug: a slow read puts the old price back into the cache, forever.
// Fix: a read fills the cache only if no update has ended since it began. An update with an unknown outcome counts too.
const { FIXED, query, serve } = require('../framework.cjs');

const cache = new Map();
let generation = 0;

async function loadProduct() {
  const [product] = await query('SELECT * FROM products WHERE id = 1');
  return { ...product, reviews: await query('SELECT stars FROM reviews WHERE product_id = 1') };
}

async function show() {
  if (!cache.has(1)) cache.set(1, await loadProduct());
  return [200, cache.get(1)];
}

async function reprice({ price }) {
  await query('UPDATE products SET price = $1 WHERE id = 1', price);
  cache.delete(1);
  return [200];
}

async function showFixed() {
  if (cache.has(1)) return [200, cache.get(1)];
  const before = generation;
  const product = await loadProduct();
  if (generation === before) cache.set(1, product);
  return [200, product];
}

async function repriceFixed({ price }) {
  try {
    await query('UPDATE products SET price = $1 WHERE id = 1', price);
    return [200];
  } finally {
    generation++;
    cache.delete(1);
  }
}

serve({ 'GET /price': FIXED ? showFixed : show, 'PUT /price': FIXED ? repriceFixed : reprice });
