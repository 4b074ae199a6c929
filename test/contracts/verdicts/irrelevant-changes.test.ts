import { combineChanges } from '../../support/verdicts/irrelevant-changes.js';
import { findChangedVerdict, runAndCheck } from '../../support/verdicts/stable-verdicts.js';

// A sample for `npm test`. The files changed-*.slow.test.ts have more, and also start searches.
test.each(['a correct register', 'branches that diverge'])(
  'irrelevant changes keep the verdict of %s',
  async (name) => {
    for (const seed of [101, 103])
      expect(await findChangedVerdict(name, combineChanges('simulatedNodes'), seed, runAndCheck)).toEqual([]);
  },
);
