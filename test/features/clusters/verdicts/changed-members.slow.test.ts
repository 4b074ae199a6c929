import { testCluster } from '../../../support/verdicts/expect-result.js';
import {
  CHANGES_BESIDES_FAULTS,
  combineChanges,
  type IrrelevantChange,
  listUnfiredFaults,
} from '../../../support/verdicts/irrelevant-changes.js';
import { findChangedVerdict, MEMBER_SUBJECTS, runAndCheck } from '../../../support/verdicts/stable-verdicts.js';

const GROUPS = {
  'a fault of every kind that cannot fire': listUnfiredFaults('simulatedMembers'),
  'another rule, check and title, and secrets': CHANGES_BESIDES_FAULTS,
};

for (const [label, changes] of Object.entries(GROUPS)) {
  const applyAll: IrrelevantChange = (project, random) =>
    Object.values(changes).reduce((changed, change) => change(changed, random), project);
  for (const name of Object.keys(MEMBER_SUBJECTS))
    testCluster(`the verdict of ${name} stays the same with ${label}`, async () => {
      expect(await findChangedVerdict(name, applyAll, 1, runAndCheck)).toEqual([]);
    });
}

for (const name of ['correct members', 'members that issue the same IDs'])
  testCluster(`after irrelevant changes, all entry points agree on ${name}`, async () => {
    expect(await findChangedVerdict(name, combineChanges('simulatedMembers'), 1)).toEqual([]);
  });
