import { createRandomPace } from './pace.js';

function gapsOf(seed: number, first: number, last: number): number[] {
  const pace = createRandomPace(seed, first, last);
  return Array.from({ length: last - first }, (_, i) => pace(first + i + 1) - pace(first + i));
}

test('gaps are uniform between 0 and twice the mean, and follow the seed', () => {
  const gaps = gapsOf(1, -1000, 9000);
  const tenths = Array.from({ length: 10 }, (_, tenth) => gaps.filter((gap) => Math.floor(gap * 5) === tenth).length);
  expect(tenths.reduce((sum, count) => sum + count)).toBe(gaps.length);
  expect(tenths.filter((count) => Math.abs(count - 1000) > 100)).toEqual([]);
  expect(gapsOf(1, -1000, 9000)).toEqual(gaps);
  expect(gapsOf(2, -1000, 9000)).not.toEqual(gaps);
});

test.each([0, 1, 2, 7, 63, 64, 65, 1001])(
  'the warm-up and operations 0 to %i take as long as at an even pace',
  (last) => {
    const pace = createRandomPace(3, -21, last);
    expect([pace(-21), pace(0), pace(last)]).toEqual([-21, 0, last]);
    expect(gapsOf(3, -21, last).filter((gap) => gap < 0 || gap > 2)).toEqual([]);
  },
);
