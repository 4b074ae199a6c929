import assert from 'node:assert';

export default {
  eventually: {
    'every payment counts': ([read], operations) => {
      const payments = operations.filter(({ type, outcome }) => type === 'pay' && outcome === 'ok');
      assert.equal(read.result.body.total, 5 * payments.length);
    },
  },
};
