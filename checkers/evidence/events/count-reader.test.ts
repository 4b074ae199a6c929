import * as fc from 'fast-check';
import { createCountReader } from './count-reader.js';

test.each([
  ['a', 'b'],
  ['n10', 'n11'],
  ['a-node', 'b-node'],
  ['the-first-node', 'the-other-node'],
])('does not confuse the keys %s and %s across consecutive reads', (one, other) => {
  const { read, counts } = createCountReader([one, other]);
  const countsIn = (value: object) => read(Buffer.from(JSON.stringify(value)), 0) && [...counts];
  const values = [
    { [other]: 1 },
    { [other]: 29 },
    { [one]: 3 },
    {},
    { [one]: 4, [other]: 0 },
    { [one]: 5 },
    { [one]: -1 },
  ];
  expect(values.map(countsIn)).toEqual([[0, 1], [0, 29], [3, 0], [0, 0], [4, 0], [5, 0], false]);
});

test('agrees with JSON.parse for any key order and whitespace', async () => {
  const names = ['a', 'n1', 'n10', 'n11', 'a-long-name', 'a-lone-name'];
  const { read, counts } = createCountReader(names, new Set(['c1']));
  const count = fc.oneof(
    fc.nat(9),
    fc.nat(99_999),
    fc.maxSafeNat(),
    fc.constantFrom(-1, 1234.5, 2 ** 53, '1234', null),
  );
  const entries = fc.uniqueArray(fc.tuple(fc.constantFrom(...names, 'c1', 'n2'), count), { selector: ([key]) => key });
  await fc.assert(
    fc.property(entries, fc.nat(1), (pairs, indent) => {
      const value = Object.fromEntries(pairs);
      const isValid = pairs.every(
        ([key, n]) => key === 'c1' || (key !== 'n2' && Number.isSafeInteger(n) && Number(n) >= 0),
      );
      const found = read(Buffer.from(JSON.stringify(value, null, indent)), 0) && [...counts];
      expect(found).toEqual(isValid && names.map((name) => value[name] ?? 0));
    }),
    { seed: 1, numRuns: 5000 },
  );
});
