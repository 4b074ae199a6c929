import {
  combineChanges,
  type IrrelevantChange,
  listIrrelevantChanges,
} from '../../support/verdicts/irrelevant-changes.js';
import { findChangedVerdict, runAndCheck } from '../../support/verdicts/stable-verdicts.js';

const CHANGES = listIrrelevantChanges('simulatedNodes');

// A required fault that cannot fire makes a pass undecided, which would hide the other changes. So each change runs alone.
for (const [i, [label, change]] of Object.entries(CHANGES).entries())
  test(`a correct register keeps its verdict with ${label}`, async () => {
    expect(await findChangedVerdict('a correct register', change, i + 1, runAndCheck)).toEqual([]);
  });

const applyAll: IrrelevantChange = (project, random) =>
  Object.values(CHANGES).reduce((changed, change) => change(changed, random), project);

test.each(['shops that disagree', 'branches that diverge'])('%s keep their verdict with all changes', async (name) => {
  for (const seed of [1, 2]) expect(await findChangedVerdict(name, applyAll, seed, runAndCheck)).toEqual([]);
});

// The campaign irrelevant-changes has further projects.
const SAMPLE = ['a set that is paused', 'a shop that oversells'];

test.each(SAMPLE)('after irrelevant changes, all entry points agree on %s', async (name) => {
  expect(await findChangedVerdict(name, combineChanges('simulatedNodes'), 1)).toEqual([]);
});
