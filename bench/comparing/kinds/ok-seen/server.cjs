// Correct: it stores a last-seen time before a transaction that may be refused.
const { isSerializationFailure, query, serve, transact } = require('../framework.cjs');

async function count(query) {
  const [{ n }] = await query('SELECT n FROM tallies');
  await query('UPDATE tallies SET n = $1', n + 1);
  return [200];
}

serve({
  async 'POST /count'() {
    await query('UPDATE users SET seen_at = now()');
    try {
      return await transact(count, 'SERIALIZABLE');
    } catch (error) {
      if (isSerializationFailure(error)) return [409];
      throw error;
    }
  },
});
