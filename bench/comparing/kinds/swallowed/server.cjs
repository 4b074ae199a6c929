// Bug: if the write fails, the error is only logged, and the client gets 200.
// Fix: the client gets the error.
const { FIXED, query, serve } = require('../framework.cjs');

serve({
  async 'PUT /address'({ city }) {
    try {
      await query('UPDATE customers SET city = $1 WHERE id = 1', city);
    } catch (error) {
      console.error(error.message);
      if (FIXED) throw error;
    }
    return [200, { saved: true }];
  },
});
