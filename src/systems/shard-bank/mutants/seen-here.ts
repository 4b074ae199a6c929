import type { Bug } from '../../mutant.js';
import { SHARED_BUGS } from '../../sharded/mutants.js';

/** The next contact server that leads makes these good, always or now and then. */
const NOT_SEEN = ['decided-twice', 'gaps-left-open', 'refused-by-old-balance', 'numbers-used-again'];

/** Where clients coordinate, some bugs break other rules than where clusters do. */
const KILLS: Record<string, readonly string[]> = {
  'prepared-as-plain': [
    'atomic-commit/phases',
    'consensus/agreement',
    'consensus/new-view',
    'money-conservation/credit',
  ],
  'decision-under-a-new-number': ['progress/unsettled'],
  'held-by-two': [
    'lock-safety/exclusive',
    'money-conservation/balance',
    'money-conservation/overdraft',
    'protocol/malformed',
    'serializability/duplicate-version',
    'serializability/thin-air',
  ],
};

/** The bugs in what the banks of clusters share, as they show in this one. */
export const SEEN_HERE: Record<string, Bug> = Object.fromEntries(
  Object.entries(SHARED_BUGS)
    .filter(([name]) => !NOT_SEEN.includes(name))
    .map(([name, bug]) => [name, { ...bug, kills: KILLS[name] ?? bug.kills }]),
);
