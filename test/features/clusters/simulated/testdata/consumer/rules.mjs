import assert from 'node:assert';

export default {
  eventually: {
    'each order ships once': ([{ result }], operations) => {
      for (const { args, outcome } of operations.filter(({ type }) => type === 'order')) {
        const times = result.shipped.filter((id) => id === args.id).length;
        assert(times === 1 || (times === 0 && outcome !== 'ok'), `order ${args.id} shipped ${times} times`);
      }
    },
  },
};
