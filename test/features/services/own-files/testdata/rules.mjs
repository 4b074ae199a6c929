import assert from 'node:assert';

export default { always: { 'is not refused': ({ result }) => assert.notEqual(result?.status, 400) } };
