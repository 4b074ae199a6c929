import { locateFailedAssertion } from './assertion-errors.js';

const thrownIn = (fields: object, ...files: string[]) => ({
  ...fields,
  stack: ['Error: no', ...files.map((file, i) => `    at call (${file}:${i + 1}:5)`)].join('\n'),
});
const ADAPTER = 'file:///shop/adapter.mjs';

test.each([
  ["Node.js's assert", thrownIn({ code: 'ERR_ASSERTION' }, ADAPTER), 'adapter.mjs:1'],
  ["Jest's expect", thrownIn({ matcherResult: {} }, '/shop/node_modules/expect/index.js', ADAPTER), 'adapter.mjs:2'],
  [
    "Vitest's expect",
    thrownIn({ name: 'AssertionError' }, '/shop/node_modules/@vitest/expect/a.js', ADAPTER),
    'adapter.mjs:2',
  ],
  ["a driver's assertion", thrownIn({ code: 'ERR_ASSERTION' }, '/shop/node_modules/pg/a.js', ADAPTER), undefined],
  [
    'an assertion within fetch',
    thrownIn({ code: 'ERR_ASSERTION' }, 'node:internal/deps/undici/undici', ADAPTER),
    undefined,
  ],
  ['another error', thrownIn({ name: 'Error' }, ADAPTER), undefined],
  ['a value that is no error', null, undefined],
])('locates %s', (_, error, place) => expect(locateFailedAssertion(error)).toBe(place));
