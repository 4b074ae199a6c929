import assert from 'node:assert';

export default {
  eventually: {
    'each ticket is sold or returned once': ([{ result }]) => assert.equal(result.sold + result.returned, result.taken),
  },
};
