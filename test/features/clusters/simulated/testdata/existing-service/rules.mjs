import assert from 'node:assert';

export default {
  always: {
    'each script ran once, in order': ({ result }) =>
      assert.deepEqual(result, {
        steps: ['gz', 'sh', 'own', 'migrated'],
        note: 'Grüße {name} {host}',
        database: 'shop',
        granted: true,
      }),
  },
};
