import assert from 'node:assert';

export default {
  eventually: {
    'each upload is processed': (finalReads, operations) => {
      for (const { result } of finalReads)
        for (const { type, outcome, args } of operations)
          if (type === 'upload' && outcome === 'ok')
            assert(result.done.includes(`${args.id}`), `upload ${args.id} was lost`);
    },
  },
};
