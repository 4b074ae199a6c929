import { openScenario } from '../../../run/open-scenario.js';
import { withSeed } from '../../../scenario/overrides.js';
import { addBehaviours, createBehaviourSample, listBehaviours, measureBehaviourGrowth } from './behaviours.js';
import { trySeeds } from './try-seeds.js';

test('the behaviours of a small scenario level off', () => {
  const scenario = openScenario('scenarios/mutex-ledger/reference-original-example.yaml');
  const growthAfter = (count: number) => {
    const sample = createBehaviourSample();
    addBehaviours(sample, trySeeds((seed) => withSeed(scenario, seed), 1, count).behaviours!);
    return measureBehaviourGrowth(sample, [{ first: 1, count }]);
  };
  expect(growthAfter(1).growing).toBe(true);
  expect(growthAfter(20)).toMatchObject({ growing: false, recentSeeds: 5, recentlyNew: 0 });
  expect(growthAfter(20).distinct).toBeGreaterThan(5);
});

test('a sample is bounded, and does not depend on how the seeds were split', () => {
  const pairs = Array.from({ length: 900 }, (_, seed): [number, number] => [(seed * 7919) % 600, seed]);
  const sampleOf = (part: typeof pairs) => {
    const sample = createBehaviourSample();
    addBehaviours(sample, { firstSeeds: part, level: 0 }, 50);
    return sample;
  };
  const merged = sampleOf(pairs.slice(870));
  addBehaviours(merged, listBehaviours(sampleOf(pairs.slice(0, 870))), 50);
  expect(merged).toEqual(sampleOf(pairs));
  expect(merged.firstSeeds.size).toBeLessThanOrEqual(50);
});
