import { combineChanges, listIrrelevantChanges } from '../../support/verdicts/irrelevant-changes.js';
import { findChangedVerdict, runAndCheck } from '../../support/verdicts/stable-verdicts.js';

for (const [i, [label, change]] of Object.entries(listIrrelevantChanges('simulatedNodes')).entries())
  test(`verdicts stay the same with ${label}`, async () => {
    for (const name of [
      'a correct register',

      'shops that disagree',
      'branches that diverge',
    ])
      expect(await findChangedVerdict(name, change, i + 1, runAndCheck)).toEqual([]);
  });

// The campaign irrelevant-changes has further projects.
const SAMPLE = ['a set that is paused', 'a shop that oversells', 'shops that disagree'];

test.each(SAMPLE)('after irrelevant changes, all entry points agree on %s', async (name) => {
  expect(await findChangedVerdict(name, combineChanges('simulatedNodes'), 1)).toEqual([]);
});
