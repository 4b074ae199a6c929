// A correct service that stores a new team and its first seat in one statement. Some random IDs happen to have no digit.
// So that the test needs no luck, a request gets such an ID exactly when another request is in progress.
const { randomInt } = require('node:crypto');
const { Pool } = require('pg');
const { serve } = require('../serve.cjs');

const LOWER_CASE = 'abcdefghijklmnopqrstuvwxyz';
const INSERT = 'WITH team AS (INSERT INTO teams VALUES ($1) RETURNING id) INSERT INTO seats (team) SELECT id FROM team';

const pool = new Pool({ connectionString: process.env.DATABASE_URL });
const generate = (alphabet, length) => Array.from({ length }, () => alphabet[randomInt(alphabet.length)]).join('');
let activeRequests = 0;

serve({
  async '/teams'() {
    const ending = generate(activeRequests++ > 0 ? LOWER_CASE : '0123456789', 1);
    try {
      await pool.query(INSERT, [generate(LOWER_CASE.toUpperCase(), 4) + generate(LOWER_CASE, 5) + ending]);
      return 204;
    } finally {
      activeRequests--;
    }
  },
});
