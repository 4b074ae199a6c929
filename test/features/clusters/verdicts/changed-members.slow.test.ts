import { skipConfirmations } from '../../../support/run/skip-confirmations.js';
import { testCluster } from '../../../support/verdicts/expect-result.js';
import {
  CHANGES_BESIDES_FAULTS,
  type IrrelevantChange,
  listUnfiredFaults,
} from '../../../support/verdicts/irrelevant-changes.js';
import { findChangedVerdict, runAndCheck } from '../../../support/verdicts/stable-verdicts.js';

skipConfirmations();

/** Each group of changes gets one or two subjects. The campaign `irrelevant-changes` tries all combinations. */
const GROUPS = [
  {
    label: 'a fault of every kind that cannot fire',
    changes: listUnfiredFaults('simulatedMembers'),
    subjects: ['members without a lock'],
  },
  {
    label: 'another rule, check and title, and secrets',
    changes: CHANGES_BESIDES_FAULTS,
    subjects: ['a member that returns only errors', 'a member that prints rising offsets'],
  },
];

for (const { label, changes, subjects } of GROUPS) {
  const applyAll: IrrelevantChange = (project, random) =>
    Object.values(changes).reduce((changed, change) => change(changed, random), project);
  for (const name of subjects)
    testCluster(`the verdict of ${name} stays the same with ${label}`, async () => {
      expect(await findChangedVerdict(name, applyAll, 1, runAndCheck)).toEqual([]);
    });
}
