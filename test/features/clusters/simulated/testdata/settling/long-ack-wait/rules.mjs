import assert from 'node:assert';

export default {
  eventually: {
    'each order ships': (finalReads, operations) => {
      for (const { result } of finalReads)
        for (const { type, outcome, args } of operations)
          if (type === 'order' && outcome === 'ok')
            assert(result.shipped.includes(`${args.id}`), `order ${args.id} never shipped`);
    },
  },
};
