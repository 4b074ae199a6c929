// Correct: an invoice takes its number from a row in the same transaction, so even a crash leaves no gap.
const { serve, transact } = require('../framework.cjs');

serve({
  'POST /invoices': ({ customer }) =>
    transact(async (query) => {
      const [{ last }] = await query('UPDATE numbering SET last = last + 1 RETURNING last');
      await query('INSERT INTO invoices VALUES ($1, $2)', last, customer);
      return [201, { number: last }];
    }),
});
