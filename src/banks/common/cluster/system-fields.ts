import type { Bank } from '../../system/bank.js';
import { readSystemSpec } from '../../system/spec-file.js';
import { createCourseStarter } from '../starter.js';
import { type ClusterBankConfig, clusterBankBalances, clusterBankMaxSilence, configureClusterBank } from './config.js';

/** Returns the fields that the banks of Paxos clusters have in common. */
export function createClusterFields(name: string) {
  return {
    name,
    // The log and its messages are specified once, in paxos-bank.
    specifications: [...new Set(['paxos-bank', name])],
    spec: readSystemSpec(name),
    configure: configureClusterBank,
    accounts: clusterBankBalances,
    groups: ({ groups }) => groups,
    maxIdleMs: clusterBankMaxSilence,
    standardMix: { read: 'balance', others: { transfer: 1 } },
    starter: createCourseStarter(name, '{transfer: 4, balance: 1}', { usesPaxos: true }),
  } satisfies Partial<Bank<ClusterBankConfig>>;
}
