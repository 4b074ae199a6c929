import { createAccountSampler, type KeyDistribution } from './account-sampler.js';

const accounts = (count: number, first = 0) => Array.from({ length: count }, (_, i) => String(first + i));
const SAMPLES = 10_000;

/** Returns the share of each account over evenly spaced samples, so the shares have no sampling noise. */
function sharesOf(size: number, pick: (sample: number) => string): number[] {
  const shares = new Array<number>(size).fill(0);
  for (let i = 0; i < SAMPLES; i++) shares[Number(pick((i + 0.5) / SAMPLES))]! += 1 / SAMPLES;
  return shares;
}

function expectProportional(shares: number[], weights: number[]): void {
  const sum = weights.reduce((a, b) => a + b);
  const errors = shares.map((share, i) => Math.abs(share - weights[i]! / sum));
  expect(errors.reduce((a, b) => Math.max(a, b))).toBeLessThan(1.5 / SAMPLES);
}

const SHAPES: [KeyDistribution, number[]][] = [
  [{ zipf: 0 }, [1, 1, 1, 1, 1]],
  [{ zipf: 0.5 }, [1, 2, 3, 4, 5].map((n) => 1 / Math.sqrt(n))],
  [{ zipf: 1 }, [60, 30, 20, 15, 12]],
  [{ zipf: 2 }, [1, 1 / 4, 1 / 9, 1 / 16, 1 / 25]],
  [{ hotspot: { accounts: 0.4, accesses: 0.7 } }, [35, 35, 10, 10, 10]],
  [{ hotspot: { accounts: 0.01, accesses: 0.8 } }, [80, 5, 5, 5, 5]],
];

test.each(SHAPES)('%j has its shape', (keys, weights) => {
  const sampler = createAccountSampler([accounts(5)], keys);
  expectProportional(
    sharesOf(5, (sample) => sampler.one(() => sample)),
    weights,
  );
});

test.each(SHAPES)('%j draws the receiver from the same shape without the sender', (keys, weights) => {
  const sampler = createAccountSampler([accounts(5)], keys);
  for (const from of [0, 0.12, 0.25, 0.999]) {
    const pair = (sample: number) => sampler.pair((purpose) => (purpose === 'from' ? from : sample));
    expectProportional(
      sharesOf(5, (sample) => pair(sample)[1]),
      weights.with(Number(pair(0)[0]), 0),
    );
  }
});

test('Zipf with exponent 1 is exact for 100,000 accounts', () => {
  const sampler = createAccountSampler([accounts(100_000)], { zipf: 1 });
  const weights = accounts(100_000, 1).map((rank) => 1 / Number(rank));
  expectProportional(
    sharesOf(100_000, (sample) => sampler.one(() => sample)),
    weights,
  );
});

test.each<KeyDistribution>([{ zipf: 80 }, { zipf: 5000 }, { hotspot: { accounts: 0.01, accesses: 1 } }])(
  'finds a receiver although the sender has nearly all the weight: %j',
  (keys) => {
    const sampler = createAccountSampler([accounts(5)], keys, 0);
    for (const sample of [0.001, 0.5, 1 - 2 ** -53]) expect(sampler.pair(() => sample)).toEqual(['0', '1']);
  },
);

test('never chooses a cluster with one account for a transfer within a cluster', () => {
  const sampler = createAccountSampler([['0'], ['1', '2'], ['3']], { zipf: 1 }, 0);
  for (const sample of [0, 0.5, 0.999]) expect(sampler.pair(() => sample).sort()).toEqual(['1', '2']);
});
