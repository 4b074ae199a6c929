import assert from 'node:assert';

export default { always: { 'the provider answers': ({ result }) => assert.match(result.text, /charged/) } };
