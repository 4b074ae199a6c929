import assert from 'node:assert';

export default { always: { 'says nothing': ({ result }) => assert.equal(result?.said ?? '', '') } };
