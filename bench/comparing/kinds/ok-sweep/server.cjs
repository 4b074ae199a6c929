// Correct: a timer marks the reservations that have expired.
const { query, repeat, serve } = require('../framework.cjs');

serve({
  async 'POST /reservations'() {
    const [reservation] = await query('INSERT INTO reservations DEFAULT VALUES RETURNING id');
    return [201, reservation];
  },
});
repeat(() => query("UPDATE reservations SET status = 'expired' WHERE status = 'held' AND expires_at < now()"), 5000);
