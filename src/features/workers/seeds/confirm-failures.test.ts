import { join } from 'node:path';
import { openScenario } from '../../../run/open-scenario.js';
import { withSeed } from '../../../scenario/overrides.js';
import { PACKAGE_ROOT } from '../../../support/package-root.js';
import { createSeedTally } from '../../search/explore/tally.js';
import { trySeeds } from '../../search/explore/try-seeds.js';
import { findUnrepeatedFailure } from './confirm-failures.js';

test('a run that broke only on the worker is not confirmed, although its violations repeat', async () => {
  const scenario = openScenario(join(PACKAGE_ROOT, 'scenarios/mutex-ledger/mutant-false-failure.yaml'));
  const batch = trySeeds((seed) => withSeed(scenario, seed), 40, 3);
  const confirm = () => findUnrepeatedFailure(scenario, batch, createSeedTally(), undefined);
  expect(batch.tally.rules).not.toEqual({});
  expect(await confirm()).toBeUndefined();
  batch.tally.broken['no package mydep'] = { runs: 1, seeds: [41], summary: 'no package mydep' };
  expect(await confirm()).toEqual({ seed: 41, cause: 'no package mydep' });
});
