import { join } from 'node:path';
import { useSharedWorkers } from '../../../../test/support/shared-workers.js';
import { openScenario } from '../../../run/open-scenario.js';
import { withSeed } from '../../../scenario/overrides.js';
import { PACKAGE_ROOT } from '../../../support/package-root.js';
import { isReproducible } from '../shrink/scenario-file.js';
import { explore } from './explore.js';
import { mergeTally } from './tally.js';
import { trySeeds } from './try-seeds.js';

useSharedWorkers();
const file = (name: string) => join(PACKAGE_ROOT, 'scenarios/mutex-ledger', `${name}.yaml`);

test('parallel workers produce the same tally as a single process', async () => {
  const scenario = openScenario(file('mutant-false-failure'));
  const { tally, orders } = trySeeds((seed) => withSeed(scenario, seed), 40, 21);
  const parallel = await explore(scenario, { firstSeed: 40, seeds: 21, jobs: 2 });
  expect(parallel.tally).toEqual(tally);
  expect(parallel.orders).toBe(new Set(orders).size);
  expect({ first: parallel.firstSeed, seeds: parallel.seeds, interrupted: parallel.interrupted }).toEqual({
    first: 40,
    seeds: 21,
    interrupted: false,
  });
  const merged = trySeeds((seed) => withSeed(scenario, seed), 50, 11).tally;
  mergeTally(merged, trySeeds((seed) => withSeed(scenario, seed), 40, 10).tally);
  expect(merged).toEqual(tally);
});

test('keeps the results collected before an interrupt', async () => {
  const controller = new AbortController();
  const scenario = openScenario(file('reference-original-example'));
  const { tally, interrupted } = await explore(scenario, {
    firstSeed: 1,
    seeds: 1_000_000,
    jobs: 2,
    signal: controller.signal,
    onProgress: ({ tally: { runs } }) => runs >= 20 && controller.abort(),
  });
  expect({ interrupted, pass: tally.pass }).toEqual({ interrupted: true, pass: tally.runs });
  expect(tally.runs).toBeGreaterThanOrEqual(21);
});

test('a scenario file is reproducible if it violates the rule twice, and must be simulable', async () => {
  expect(await isReproducible(file('mutant-stale-replies'), 'mutual-exclusion/stale-reply')).toBe(true);
  expect(await isReproducible(file('reference-original-example'), 'mutual-exclusion/stale-reply')).toBe(false);
  expect(
    await isReproducible(join(PACKAGE_ROOT, 'scenarios/harness/example-planted-bug.yaml'), 'protocol/died').catch(
      String,
    ),
  ).toContain('NotSimulableError: ');
});
