import assert from 'node:assert';

export default {
  eventually: {
    'shipped once': (reads, operations) => {
      for (const { result } of reads)
        for (const { args } of operations.filter(({ type, outcome }) => type === 'order' && outcome === 'ok')) {
          const { length } = result.shipped.filter((id) => id === args.id);
          assert.equal(length, 1, `order ${args.id} was shipped ${length} times`);
        }
    },
  },
};
