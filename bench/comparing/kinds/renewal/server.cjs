// Bug: two paid renewals extend the subscription only once.
// Fix: the read locks the subscription.
const { FIXED, serve, transact } = require('../framework.cjs');

const PERIOD_MS = 30 * 86_400_000;

serve({
  'POST /renew': () =>
    transact(async (query) => {
      const [subscription] = await query(
        `SELECT paid_until FROM subscriptions WHERE id = 1${FIXED ? ' FOR UPDATE' : ''}`,
      );
      const until = new Date(Math.max(Date.now(), subscription.paid_until ?? 0) + PERIOD_MS);
      await query('INSERT INTO payments (amount) VALUES (9)');
      await query('UPDATE subscriptions SET paid_until = $1 WHERE id = 1', until);
      return [200, { until }];
    }),
});
