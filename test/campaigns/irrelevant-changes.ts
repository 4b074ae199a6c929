import { assertHarmFails } from '../support/verdicts/harm-fails.js';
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

/** The case that adds a `should`, a baseline or a fault to random scenarios. */
const EXCUSES = 'excuses';
const EXCUSES_PER_SEED = 200;

function tryExcuses(seed: number): Promise<string[]> {
  return assertHarmFails(EXCUSES_PER_SEED, seed).then(
    () => [],
    (error: Error) => [`${error.message}\n${error.cause}`],
  );
}

export const changedMutantsCampaign: Campaign = {
  description: 'every mutant is still caught after each irrelevant change to its scenario, and nothing excuses it',
  seeds: 3,
  shortCase: { name: 'snapshot-bank/credited-twice', seeds: 1 },
  cases: () => [...allMutantNames(), EXCUSES],
  runSeed: (name) => async (seed) => {
    if (name === EXCUSES) return tallyProblems(seed, 1, await tryExcuses(seed));
    const changes = Object.values(listIrrelevantChanges('simulatedNodes'));
    const problems: string[] = [];
    // With one seed, all faults would get the same trigger.
    for (const [i, change] of changes.entries()) problems.push(...(await findEscapedMutant(name, change, seed + i)));
    return tallyProblems(seed, changes.length, problems);
  },
  findProblems: requireAllPass,
};
