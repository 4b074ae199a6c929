import { createExplorationCollector } from './collector.js';
import { addToOrderSample, countSampledOrders, type OrderSample } from './order-sample.js';
import { seedRangeOfShard } from './seed-range.js';
import { tallyRun } from './tally.js';
import type { SeedBatchResult } from './try-seeds.js';
import { validateSeedBatch } from './validate-batch.js';

function run(seed: number, broken?: string): SeedBatchResult {
  const verdict = { verdict: 'pass' as const, because: '', obligations: [] };
  const tally = tallyRun({ seed, checks: [], verdict, unmet: [], asExpected: true, ...(broken && { broken }) });
  return { first: seed, tally, orders: [seed % 3] };
}

const hang = (seed: number): SeedBatchResult => ({ ...run(seed, 'hung'), stop: { seed, reason: 'hang', message: '' } });

function collect(results: SeedBatchResult[], seeds = 5) {
  const collector = createExplorationCollector({ firstSeed: 1, seeds });
  for (const result of results) collector.add(JSON.parse(JSON.stringify(result)));
  const { tally, orders, ran, notRun, stop } = collector.finish();
  return { tally, orders, ran, notRun, stop };
}

test('the result depends neither on the order of arrival nor on duplicates, whatever a finding is called', () => {
  const results = ['b', '__proto__', 'constructor', '__proto__', 'a'].map((reason, i) => run(i + 1, reason));
  const inOrder = collect(results);
  expect(JSON.stringify(collect([results[4]!, ...[...results].reverse(), ...results]))).toBe(JSON.stringify(inOrder));
  expect(Object.entries(inOrder.tally.broken).map(([key, { seeds }]) => `${key} ${seeds}`)).toEqual([
    'b 1',
    '__proto__ 2,4',
    'constructor 3',
    'a 5',
  ]);
});

test('waits for the seeds below an early stop, and ends at the lowest stop', () => {
  const collector = createExplorationCollector({ firstSeed: 1, seeds: 5 });
  collector.add(hang(4));
  expect([collector.wantsMore(), collector.isComplete()]).toEqual([false, false]);
  expect(collect([hang(4), run(3), hang(2), run(5), run(1)])).toEqual(collect([run(1), hang(2)]));
});

test('lists the seeds for which no result arrived', () => {
  expect(collect([run(3), run(2)])).toMatchObject({
    ran: [{ first: 2, count: 2 }],
    notRun: [
      { first: 1, count: 1 },
      { first: 4, count: 2 },
    ],
  });
});

test('a snapshot restores counted, skipped and waiting seeds', () => {
  const collector = createExplorationCollector({ firstSeed: 1, seeds: 5 });
  collector.skip({ first: 1, count: 1 }, 'given up');
  for (const seed of [2, 3, 5]) collector.add(run(seed, 'x'));
  const restored = collect([...collector.snapshot(), run(4)]);
  collector.add(run(4));
  expect(restored.tally).toEqual(collector.finish().tally);
  expect(restored).toMatchObject({ ran: [{ first: 2, count: 4 }], notRun: [{ first: 1, reason: 'given up' }] });
});

test('a time limit makes the remaining seeds optional, but not a gap', () => {
  const collector = createExplorationCollector({ firstSeed: 1, seeds: 100, durationMs: 0 });
  for (const seed of [1, 3]) collector.add(run(seed));
  expect(collector.wantsMore()).toBe(false);
  expect(collector.finish()).toMatchObject({ seeds: 2, interrupted: false, notRun: [{ first: 2, count: 1 }] });
});

test('keeps a bounded number of reasons', () => {
  const results = Array.from({ length: 1010 }, (_, i) => run(i + 1, `reason ${i}`));
  const { tally } = collect(results, 1010);
  expect([tally.runs, Object.keys(tally.broken).length]).toEqual([1010, 1000]);
});

test('estimates the number of orders beyond the capacity, with the same result if the hashes are split', () => {
  const hashes = Array.from({ length: 20_000 }, (_, i) => (i * i) >>> 0);
  const sampleOf = (part: number[]): OrderSample => {
    const sample = { hashes: new Set<number>(), level: 0 };
    addToOrderSample(sample, part, 0, 1000);
    return sample;
  };
  const whole = sampleOf(hashes);
  const merged = sampleOf(hashes.slice(19_500));
  const rest = sampleOf(hashes.slice(0, 19_700));
  addToOrderSample(merged, [...rest.hashes], rest.level, 1000);
  expect(countSampledOrders(merged)).toBe(countSampledOrders(whole));
  expect(whole.hashes.size).toBeLessThanOrEqual(1000);
  expect(Math.abs(countSampledOrders(whole) - 20_000)).toBeLessThan(2000);
});

test('shards divide the seeds without gaps', () => {
  const parts = [1, 2, 3].map((index) => seedRangeOfShard({ first: 10, count: 8 }, { index, count: 3 }));
  expect(parts.map(({ first, count }) => `${first}+${count}`)).toEqual(['10+3', '13+3', '16+2']);
});

test('validates a result from outside against its range', () => {
  const check = (value: unknown, count = 1) => {
    const checked = validateSeedBatch(JSON.parse(JSON.stringify(value)), { first: 7, count });
    return 'problem' in checked ? checked.problem : 'valid';
  };
  const { tally } = run(7);
  expect([
    check(run(7, '__proto__')),
    check(hang(7), 5),
    check(null),
    check(run(7), 2),
    check({ ...run(7), tally: { ...tally, runs: '1' } }),
    check({ ...run(7), tally: { ...tally, pass: 2 } }),
    check({ ...run(8, 'x'), first: 7 }),
    check({ ...run(7), stop: hang(9).stop }),
  ]).toEqual([
    'valid',
    'valid',
    'the result must be object',
    'the result covers 1 seed from seed 7, but must cover seeds 7 to 8',
    'tally.runs must be integer',
    'the tally has more verdicts than runs',
    'the seeds of "x" in tally.broken do not match the runs',
    'the result stops at seed 9, which is not where its runs end',
  ]);
});
