// Correct: two cancellations at once may both succeed, which does no harm.
const { query, serve } = require('../framework.cjs');

serve({
  async 'POST /cancel'() {
    const [{ status }] = await query('SELECT status FROM bills WHERE id = 1');
    if (status !== 'open') return [409];
    await query("UPDATE bills SET status = 'cancelled' WHERE id = 1");
    return [200];
  },
});
