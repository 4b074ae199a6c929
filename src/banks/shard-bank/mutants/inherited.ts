import type { MutantDefinition } from '../../../system/mutant.js';
import { CLUSTER_BANK_BUGS } from '../../common/cluster/mutants/catalog.js';

/** Bugs that shard-bank masks, always or sometimes, because the next contact server to lead repairs the damage. */
const UNDETECTABLE = ['decided-twice', 'gaps-left-open', 'refused-by-old-balance', 'numbers-used-again'];

/** Bugs that violate different rules here than in paxos-bank, because the client is the coordinator. */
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

/** The shared bugs that are detectable in shard-bank, with the rules that they violate here. */
export const SHARD_BANK_INHERITED_BUGS: Record<string, MutantDefinition> = Object.fromEntries(
  Object.entries(CLUSTER_BANK_BUGS)
    .filter(([name]) => !UNDETECTABLE.includes(name))
    .map(([name, bug]) => [name, { ...bug, kills: KILLS_OVERRIDES[name] ?? bug.kills }]),
);
