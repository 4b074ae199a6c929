import assert from 'node:assert';

export default {
  eventually: {
    'each mail is sent': (finalReads, operations) => {
      for (const { result } of finalReads)
        for (const { type, outcome, args } of operations)
          if (type === 'mail' && outcome === 'ok')
            assert(result.sent.includes(args.id), `mail ${args.id} was not sent`);
    },
  },
};
