import { findReachableSums } from './reachable-sums.js';

test('many small amounts give a single range', () => {
  const amounts = Array.from({ length: 50_000 }, (_, i) => (i % 10) - 5);
  expect(findReachableSums(0, amounts)).toEqual([{ min: -75_000, max: 50_000 }]);
});

test('gives up on amounts with too many distinct sums', () => {
  expect(
    findReachableSums(
      0,
      Array.from({ length: 30 }, (_, i) => 2 ** (i + 1)),
    ),
  ).toBeUndefined();
});
