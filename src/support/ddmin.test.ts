import * as fc from 'fast-check';
import { ddmin } from './ddmin.js';

test('keeps exactly the needed items, in order', async () => {
  const needed = fc.uniqueArray(fc.integer({ min: 0, max: 40 }), { maxLength: 6 });
  await fc.assert(
    fc.property(needed, (neededItems) => {
      const items = Array.from({ length: 41 }, (_, i) => i);
      const fails = (rest: number[]): boolean => neededItems.every((item) => rest.includes(item));
      expect(ddmin(items, fails)).toEqual([...neededItems].sort((a, b) => a - b));
    }),
    { seed: 1, numRuns: 200 },
  );
});

test('continues until no single item can be removed, even if several would each suffice', () => {
  expect(ddmin([1, 2, 3, 4, 5, 6, 7], (rest) => rest.some((item) => item % 3 === 0))).toEqual([6]);
  expect(ddmin([1, 2, 3], (rest) => rest.length >= 2)).toHaveLength(2);
  expect(ddmin([], () => true)).toEqual([]);
});
