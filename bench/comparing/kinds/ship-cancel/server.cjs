// Bug: both requests find that the order is open, so it is shipped and also refunded.
// Fix: the change of status succeeds only if the order is still open.
const { connectRedis, FIXED, serve } = require('../framework.cjs');

const redis = connectRedis();

/** An order without an outcome is open. */
async function closeOrder(outcome, list) {
  if (await redis.exists('order:1:outcome')) return [409, { error: 'not open' }];
  const isClosed = await redis.set('order:1:outcome', outcome, ...(FIXED ? ['NX'] : []));
  if (!isClosed) return [409, { error: 'not open' }];
  await redis.rpush(list, 'order:1');
  return [200];
}

serve({
  'POST /ship': () => closeOrder('shipped', 'shipments'),
  'POST /cancel': () => closeOrder('cancelled', 'refunds'),
});
