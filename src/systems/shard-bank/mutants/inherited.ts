import { CLUSTER_BANK_BUGS } from '../../cluster-bank/mutants/catalog.js';
import type { MutantDefinition } from '../../mutant.js';

/** The next contact server that leads makes these good, always or now and then. */
const UNDETECTABLE = ['decided-twice', 'gaps-left-open', 'refused-by-old-balance', 'numbers-used-again'];

/** Where clients coordinate, some bugs break other rules than where clusters do. */
const KILLS_OVERRIDES: Record<string, readonly string[]> = {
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
export const SHARD_BANK_INHERITED_BUGS: Record<string, MutantDefinition> = Object.fromEntries(
  Object.entries(CLUSTER_BANK_BUGS)
    .filter(([name]) => !UNDETECTABLE.includes(name))
    .map(([name, bug]) => [name, { ...bug, kills: KILLS_OVERRIDES[name] ?? bug.kills }]),
);
