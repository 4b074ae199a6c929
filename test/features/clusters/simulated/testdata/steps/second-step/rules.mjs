import assert from 'node:assert';

export default {
  eventually: {
    'a booking is refunded at most once': (finalReads) => {
      for (const { result } of finalReads)
        for (const { id, refunds } of result.bookings)
          assert(refunds <= 1, `booking ${id} was refunded ${refunds} times`);
    },
  },
};
