// Bug: two requests both count two loans, so the reader ends with four although the limit is three.
// Fix: the reader is locked before the count.
const { FIXED, serve, transact } = require('../framework.cjs');

const MAX_LOANS = 3;

serve({
  'POST /loans': () =>
    transact(async (query) => {
      if (FIXED) await query('SELECT id FROM readers WHERE id = 1 FOR UPDATE');
      const [{ count }] = await query('SELECT count(*)::int FROM loans WHERE reader_id = 1');
      if (count >= MAX_LOANS) return [409, { error: 'too many loans' }];
      await query('INSERT INTO loans (reader_id) VALUES (1)');
      return [201];
    }),
});
