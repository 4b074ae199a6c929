import assert from 'node:assert';

export default {
  eventually: {
    'no update is lost': ([{ result }], operations) => {
      const count = (name) => operations.filter(({ type }) => type === name).length;
      assert.equal(result.credit, 10 * count('top-up') - count('buy'));
    },
  },
};
