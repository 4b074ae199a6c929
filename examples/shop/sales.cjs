module.exports = {
  name: 'sales',
  says: 'the sales figures match the orders',
  rules: { miscounted: { says: 'an item is sold once for each of its orders', kind: 'safety' } },
  needs: { orders: 'an audit after an order' },
  check(history) {
    const violations = [];
    const counts = { orders: 0 };
    for (let row = 0; row < history.length; row++) {
      for (const { item, sold, orders } of history.body(row).sales ?? []) {
        counts.orders += orders;
        const summary = `item ${item} has ${orders} orders, but its counter shows ${sold}.`;
        if (sold !== orders) violations.push({ rule: 'miscounted', summary, events: [row] });
      }
    }
    return { violations, counts };
  },
};
