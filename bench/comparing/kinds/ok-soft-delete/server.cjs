// Correct: a deletion only marks the row. Two at once may both succeed, which does no harm.
const { query, serve } = require('../framework.cjs');

serve({
  'GET /notes': async () => [200, await query('SELECT id FROM notes WHERE deleted_at IS NULL ORDER BY id')],
  async 'DELETE /notes'({ id }) {
    const notes = await query('SELECT id FROM notes WHERE id = $1 AND deleted_at IS NULL', id);
    if (notes.length === 0) return [404];
    await query('UPDATE notes SET deleted_at = now() WHERE id = $1', id);
    return [200];
  },
});
