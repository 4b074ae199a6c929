// Correct: a job is scheduled for the next day, with up to 30 minutes of random delay.
const { query, serve } = require('../framework.cjs');

const DAY_MS = 86_400_000;
const MAX_JITTER_MS = 1_800_000;

serve({
  async 'POST /jobs'() {
    await query('INSERT INTO jobs (run_at) VALUES ($1)', new Date(Date.now() + DAY_MS + Math.random() * MAX_JITTER_MS));
    return [201];
  },
});
