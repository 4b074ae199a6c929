import assert from 'node:assert';

const isSale = ({ type, outcome, result }) => type === 'buy' && outcome === 'ok' && result.sold;

export default {
  always: {
    'the show is not oversold': (operation, earlier) => {
      if (isSale(operation)) assert(earlier.filter(isSale).length < 10);
    },
  },
  eventually: {
    'each sale has a ticket': (finalReads, operations) => {
      for (const { result } of finalReads)
        for (const { args } of operations.filter(isSale)) assert(result.tickets.includes(args.id), `sale ${args.id}`);
    },
  },
};
