// Correct: as with Hibernate, an ID comes from a sequence that belongs to no column.
const { query, serve } = require('../framework.cjs');

serve({ 'POST /notes': async () => [201, await query("INSERT INTO notes VALUES (nextval('notes_seq')) RETURNING *")] });
