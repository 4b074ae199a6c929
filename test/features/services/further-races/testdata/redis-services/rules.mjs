import assert from 'node:assert';

export default {
  eventually: {
    'a cancelled order is refunded': (finalReads) => {
      for (const { result } of finalReads) assert.equal(result.body.refund !== null, result.body.fate === 'cancelled');
    },
  },
};
