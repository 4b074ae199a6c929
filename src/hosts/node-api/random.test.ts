import * as fc from 'fast-check';
import { integerIn, keyedRandom, pickWeighted } from './random.js';

describe('keyedRandom', () => {
  test('depends on seed, purpose, owner and ordinal', () => {
    const draws = [
      keyedRandom(1, 'delay', 'n1->n2')(0),
      keyedRandom(2, 'delay', 'n1->n2')(0),
      keyedRandom(1, 'loss', 'n1->n2')(0),
      keyedRandom(1, 'delay', 'n1->n3')(0),
      keyedRandom(1, 'delay', 'n1->n2')(1),
      keyedRandom(1 + 2 ** 40, 'delay', 'n1->n2')(0),
    ];
    expect(new Set(draws).size).toBe(draws.length);
    expect(keyedRandom(1, 'delay', 'n1->n2')(0)).toBe(draws[0]);
  });

  test('returns fixed values, so that a reported seed means the same in every version', () => {
    expect([0, 1, 2].map(keyedRandom(7, 'amount', 'c1'))).toEqual([
      0.6907825992703158, 0.5777259288577785, 0.9970846031859435,
    ]);
  });

  test('is uniform: with 64,000 samples, each of 64 bins is within 20% of its expected count', () => {
    const draw = keyedRandom(3, 'even', 'x');
    const bins = new Array<number>(64).fill(0);
    for (let n = 0; n < 64_000; n++) bins[Math.floor(draw(n) * 64)]!++;
    expect(Math.min(...bins)).toBeGreaterThan(800);
    expect(Math.max(...bins)).toBeLessThan(1200);
  });

  test('integerIn includes both bounds, and pickWeighted never picks a zero weight', async () => {
    await fc.assert(
      fc.property(fc.double({ min: 0, max: 1, maxExcluded: true, noNaN: true }), (draw) => {
        expect(integerIn(draw, 3, 5)).toBe(3 + Math.floor(draw * 3));
        expect(pickWeighted(draw, { a: 0, b: 2, c: 0 })).toBe('b');
      }),
      { seed: 1, numRuns: 200 },
    );
    expect([0, 0.24, 0.26, 0.99].map((draw) => pickWeighted(draw, { a: 1, b: 3 }))).toEqual(['a', 'a', 'b', 'b']);
  });
});
