import * as fc from 'fast-check';
import { addExact, findCommonUnit, isBelow, parseExactNumber, subtractExact, sumExact } from './exact-numbers.js';

const SCALE = 20;
/** Decimals of all three forms, as counts of 10^-20. */
const units = fc
  .tuple(fc.oneof(fc.bigInt(-999n, 999n), fc.bigInt(-(10n ** 30n), 10n ** 30n)), fc.integer({ min: 0, max: 24 }))
  .map(([digits, zeros]) => digits * 10n ** BigInt(zeros));
const toValue = (count: bigint) => parseExactNumber(`${count}e-${SCALE}`);

test('sums and comparisons agree with those of integers, and equal values are identical', async () => {
  await fc.assert(
    fc.property(units, units, (a, b) => {
      const x = toValue(a);
      const y = toValue(b);
      const { count, times } = findCommonUnit([x, y]);
      expect([addExact(x, y) === toValue(a + b), subtractExact(x, y) === toValue(a - b)]).toEqual([true, true]);
      expect([isBelow(x, y), x === y, times(count(x)) === x]).toEqual([a < b, a === b, true]);
    }),
    { seed: 1, numRuns: 300 },
  );
});

test.each([
  [[20, -0.1, -0.1, -0.7, -0.2], '18.9'],
  [[2 ** 53 - 1, 2], '9007199254740993'],
  [[2 ** 53 - 1, 2, -3], '9007199254740990'],
  [[2 ** 52 + 1, 0.25], '4503599627370497.25'],
  [[1, -Infinity], '-Infinity'],
])('%j add up to %s', (values, expected) => {
  expect(String(sumExact(values))).toBe(expected);
});
