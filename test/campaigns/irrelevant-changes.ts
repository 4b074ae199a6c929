import { combineChanges, listIrrelevantChanges } from '../support/verdicts/irrelevant-changes.js';
import {
  findChangedVerdict,
  findEscapedMutant,
  MEMBER_SUBJECTS,
  NODE_SUBJECTS,
} from '../support/verdicts/stable-verdicts.js';
import type { Campaign } from './campaign.js';
import { allMutantNames } from './mutant-catalog.js';
import { requireAllPass, tallyProblems } from './require-all-pass.js';

export const irrelevantChangesCampaign: Campaign = {
  description: 'irrelevant changes keep the verdict of nodes and members, and all entry points agree on it',
  seeds: 50,
  shortCase: { name: 'a correct register', seeds: 1 },
  cases: () => Object.keys({ ...NODE_SUBJECTS, ...MEMBER_SUBJECTS }),
  runSeed(name) {
    const change = combineChanges(name in NODE_SUBJECTS ? 'simulatedNodes' : 'simulatedMembers');
    return async (seed) => tallyProblems(seed, 1, await findChangedVerdict(name, change, seed));
  },
  findProblems: requireAllPass,
};

export const changedMutantsCampaign: Campaign = {
  description: 'every mutant is still caught after each irrelevant change to its scenario',
  seeds: 3,
  shortCase: { name: 'snapshot-bank/credited-twice', seeds: 1 },
  cases: allMutantNames,
  runSeed: (name) => async (seed) => {
    const changes = Object.values(listIrrelevantChanges('simulatedNodes'));
    const problems: string[] = [];
    // With one seed, all faults would get the same trigger.
    for (const [i, change] of changes.entries()) problems.push(...(await findEscapedMutant(name, change, seed + i)));
    return tallyProblems(seed, changes.length, problems);
  },
  findProblems: requireAllPass,
};
