// Correct: it saves a tenant's settings, with many features of PostgreSQL. See schema.sql.
const { serve, transact } = require('../framework.cjs');

const UPSERT = `INSERT INTO app.settings (tenant, document) VALUES ('acme', $1)
  ON CONFLICT (tenant) DO UPDATE SET document = settings.document || excluded.document RETURNING version`;

function asTenant(work) {
  return transact(async (query) => {
    await query("SET LOCAL app.tenant = 'acme'");
    return work(query);
  });
}

serve({
  'PUT /settings': ({ field, value }) =>
    asTenant(async (query) => {
      const [saved] = await query(UPSERT, { [field]: value });
      await query("UPDATE app.counters SET count = count + 1 WHERE name = 'saves'");
      return [200, saved];
    }),
  'GET /settings': () => asTenant(async (query) => [200, await query('SELECT * FROM app.own_settings')]),
});
