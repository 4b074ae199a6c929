// A shop that ships each order after `lag` milliseconds, and has `limit` of each item although the rules allow three.
module.exports = {
  name: 'shop',
  config: { lag: 3000, limit: 3 },
  operations: { order: { args: { id: 'unique', item: { oneOf: ['hat', 'pen'] } } }, shipments: { weight: 0 } },
  finalRead: 'shipments',
  limits: { patience: '10s' },
  checks: ['./rules.ts'],
  program(node, { lag, limit }) {
    const sold = { hat: 0, pen: 0 };
    const ids = [];
    return {
      order(request) {
        const { id, item } = request.body;
        const accepted = sold[item]++ < (item === 'hat' ? limit : 3);
        if (accepted) node.after(lag, () => ids.push(id));
        node.reply(request, { type: 'order_ok', accepted });
      },
      shipments: (request) => node.reply(request, { type: 'shipments_ok', ids: [...ids] }),
    };
  },
};
