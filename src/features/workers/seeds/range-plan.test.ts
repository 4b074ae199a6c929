import * as fc from 'fast-check';
import { countRanges, parseRangePlan, planRanges, rangeAt } from './range-plan.js';

test('the ranges cover every seed after the first exactly once', async () => {
  await fc.assert(
    fc.property(fc.nat(), fc.integer({ min: 1, max: 20_000 }), fc.nat(10_000), (firstSeed, seeds, events) => {
      const plan = parseRangePlan(planRanges({ firstSeed, seeds }, 'builtIn', events))!;
      const ranges = Array.from({ length: countRanges(plan) }, (_, index) => rangeAt(plan, index));
      const ends = [firstSeed + 1, ...ranges.map(({ first, count }) => first + count)];
      expect([...ranges.map(({ first }) => first), firstSeed + seeds]).toEqual(ends);
    }),
  );
});

test('slow seeds get short ranges', () => {
  const seeds = { firstSeed: 1, seeds: 1e9 };
  const plans = [planRanges(seeds, 'builtIn', 1000), planRanges(seeds, 'builtIn', 50_000)];
  expect([...plans, planRanges(seeds, 'userProgram', 50_000)].map(({ rangeSize }) => rangeSize)).toEqual([200, 4, 1]);
});

test.each([null, { firstSeed: 1, seeds: 9, rangeSize: 0 }, { firstSeed: 2 ** 53 - 2, seeds: 9, rangeSize: 1 }])(
  'the plan %j is invalid',
  (plan) => expect(parseRangePlan(plan)).toBeUndefined(),
);
