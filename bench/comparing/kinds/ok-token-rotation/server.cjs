// Correct: a refresh token can be exchanged for a new one only once.
const { query, serve, transact } = require('../framework.cjs');

async function issueToken(query) {
  const [issued] = await query('INSERT INTO tokens DEFAULT VALUES RETURNING token');
  return [200, issued];
}

serve({
  'POST /login': () => issueToken(query),
  'POST /refresh': ({ token }) =>
    transact(async (query) => {
      const used = await query(
        'UPDATE tokens SET used_at = now() WHERE token = $1 AND used_at IS NULL AND expires_at > now() RETURNING 1',
        token,
      );
      return used.length > 0 ? issueToken(query) : [401];
    }),
});
