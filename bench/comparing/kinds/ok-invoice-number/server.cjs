// Correct: the INSERT makes a number such as INV-000001 from a sequence.
const { query, serve } = require('../framework.cjs');

const INSERT = "INSERT INTO invoices VALUES ('INV-' || to_char(nextval('invoice_numbers'), 'FM000000')) RETURNING *";

serve({ 'POST /invoices': async () => [201, await query(INSERT)] });
