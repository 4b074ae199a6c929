// Bug: two registrations both find that the name is free, and both insert it.
// Fix: a lock on the name covers the check and the insert.
const { FIXED, serve, transact } = require('../framework.cjs');

serve({
  'POST /users': ({ name }) =>
    transact(async (query) => {
      if (FIXED) await query('SELECT pg_advisory_xact_lock(hashtext($1))', name);
      const existing = await query('SELECT id FROM users WHERE name = $1', name);
      if (existing.length > 0) return [409, { error: 'name taken' }];
      const [user] = await query('INSERT INTO users (name) VALUES ($1) RETURNING id', name);
      return [201, user];
    }),
});
