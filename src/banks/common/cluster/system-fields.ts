import type { Bank } from '../../../system/bank.js';
import { readSystemSpec } from '../../../system/spec-file.js';
import type { EdgeSetup } from '../../../system/system.js';
import { withOtherSizes } from '../edge-setups.js';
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

/** Two small clusters with short timers. `read` is the operation that reads the latest balance. */
export function createClusterEdgeSetups(read: string): EdgeSetup[] {
  const config = { items: 10, clusters: 2, heartbeatMs: 100, patienceMs: 500 };
  const usual = { nodes: 4, config, mix: { transfer: 3, [read]: 1 }, limits: { timeout: '10s', start: '30s' } };
  return withOtherSizes(usual, () => ({ config: { ...config, clusters: 1 } }));
}
