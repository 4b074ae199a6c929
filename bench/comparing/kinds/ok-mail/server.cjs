// Correct: a mail is sent at least once.
const { callProvider, serve, transact } = require('../framework.cjs');

serve({
  'POST /send': () =>
    transact(async (query) => {
      const open = await query("SELECT 1 FROM bills WHERE id = 1 AND status = 'open' FOR UPDATE");
      if (open.length === 0) return [200];
      await callProvider('/mails', { to: 'ann' });
      await query("UPDATE bills SET status = 'mailed' WHERE id = 1");
      return [200];
    }),
});
