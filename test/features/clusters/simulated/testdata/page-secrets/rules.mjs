import assert from 'node:assert';

export default { always: { 'a request creates something': ({ result }) => assert.equal(result.status, 201) } };
