// Bug: the line goes to the newest order, which may belong to another customer.
// Fix: it goes to the order that this session has inserted.
const { FIXED, serve, transact } = require('../framework.cjs');

const SELECT_ID = FIXED ? "SELECT currval('orders_id_seq')::int AS id" : 'SELECT max(id) AS id FROM orders';

serve({
  'POST /orders': ({ customer, item }) =>
    transact(async (query) => {
      await query('INSERT INTO orders (customer) VALUES ($1)', customer);
      const [{ id }] = await query(SELECT_ID);
      await query('INSERT INTO lines (order_id, item) VALUES ($1, $2)', id, item);
      return [201, { id }];
    }),
});
