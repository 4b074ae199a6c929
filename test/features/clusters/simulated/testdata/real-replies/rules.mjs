import assert from 'node:assert';

export default {
  always: {
    'each reply names Zoë'({ type, result }) {
      if (type !== 'create') assert.equal(result?.body?.name, 'Zoë');
    },
  },
};
