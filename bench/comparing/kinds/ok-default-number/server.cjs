// Correct: the default of a column makes a number such as INV-000001 from a sequence.
const { query, serve } = require('../framework.cjs');

serve({ 'POST /invoices': async () => [201, await query('INSERT INTO invoices DEFAULT VALUES RETURNING *')] });
