import { integerIn, keyedRandom, randomSequence } from '../../../src/hosts/node-api/random.js';
import { hasSubsetSum } from './subset-sum.js';

/** Returns a seeded generator of integers from 0 up to, but excluding, a limit. */
function createRandom(seed: number): (limit: number) => number {
  const next = randomSequence(keyedRandom(seed, 'test', 'subset-sum'));
  return (limit) => integerIn(next(), 0, limit - 1);
}

function listSums(numbers: readonly number[]): Set<number> {
  const sums = new Set([0]);
  for (const number of numbers) for (const sum of [...sums]) sums.add(sum + number);
  return sums;
}

test.each([
  ['few large numbers', 10, 1e9],
  ['some numbers', 12, 300],
  ['many small numbers', 90, 12],
])('agrees with brute force on %s', (_, maxCount, maxSize) => {
  const random = createRandom(maxCount);
  const answers = new Set<boolean>();
  for (let round = 0; round < 100; round++) {
    const unit = [1, 2, 10, 0.5][random(4)];
    const draw = () => (random(20) === 0 ? random(7) : unit * random(maxSize)) * (random(3) === 0 ? -1 : 1);
    const numbers = Array.from({ length: random(maxCount + 1) }, draw);
    const sums = listSums(numbers);
    const sorted = [...sums].sort((a, b) => a - b);
    const near = [sorted[0], sorted.at(-1)!, sorted[random(sorted.length)], sorted[random(sorted.length)]];
    for (const sum of near.flatMap((center) => [-3, -2, -1, 0, 1, 2, 3].map((offset) => center + offset))) {
      const answer = hasSubsetSum(sum, numbers);
      const mayGiveUp = unit === 0.5 && numbers.length > 64;
      if (answer !== sums.has(sum) && !(mayGiveUp && answer === undefined))
        throw new Error(`${answer} for ${sum} from ${numbers}`);
      answers.add(sums.has(sum));
    }
  }
  expect(answers.size).toBe(2);
});

test('decides thousands of numbers', () => {
  const random = createRandom(1);
  const dollars = Array.from({ length: 5000 }, () => 100 * (5 + random(1000)));
  const half = dollars.reduce((sum, amount, i) => sum + (i % 2) * amount, 0);
  expect([half, half + 37, 400].map((sum) => hasSubsetSum(sum, dollars))).toEqual([true, false, false]);
  expect([half + 3, half + 37].map((sum) => hasSubsetSum(sum, [...dollars, 3]))).toEqual([true, false]);
});
