import { reply, serve } from '../stdio.mjs';

// BUG: it acknowledges every order, stores nothing, and never talks to another node.
const on = {
  order: (m) => reply(m, { type: 'order_ok' }),
  list: (m) => reply(m, { type: 'list_ok', orders: [] }),
};

serve(on);
