import { allMutantNames } from '../../campaigns/mutant-catalog.js';
import { combineChanges } from '../../support/verdicts/irrelevant-changes.js';
import { findEscapedMutant } from '../../support/verdicts/stable-verdicts.js';

// The campaign changed-mutants tries every change on every mutant.
const SAMPLE = allMutantNames().filter((_, i) => i % 20 === 0);

test.each(SAMPLE)('%s is still caught after irrelevant changes', async (name) => {
  expect(await findEscapedMutant(name, combineChanges('simulatedNodes'), 1)).toEqual([]);
});
