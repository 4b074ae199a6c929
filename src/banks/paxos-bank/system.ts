import type { Bank } from '../../system/bank.js';
import { defineMutants } from '../../system/mutant.js';
import { type ClusterBankConfig, createClusterSetups } from '../common/cluster/config.js';
import { CLUSTER_BANK_BUGS } from '../common/cluster/mutants/catalog.js';
import { createClusterEdgeSetups, createClusterFields } from '../common/cluster/system-fields.js';
import { createResharder } from '../reshard/resharder.js';
import { PAXOS_BANK_CONFIG_SCHEMA } from './config.js';
import { CLIENT_REPLY_BUGS } from './mutants/client-replies.js';
import { MIGRATION_BUGS } from './mutants/migration.js';
import { PAXOS_BANK_COMMIT_BUGS } from './mutants/two-phase-commit.js';
import { program } from './node.js';
import { PAXOS_BANK_OPERATIONS } from './operations.js';
import { PAXOS_BANK_PEERS } from './peers.js';

/** Each cluster replicates a range of the accounts with Multi-Paxos. Cross-cluster transfers use two-phase commit. */
export const paxosBank: Bank<ClusterBankConfig> = {
  ...createClusterFields('paxos-bank'),
  says: 'clusters replicate accounts with Multi-Paxos and run two-phase commit for transfers between them',
  configSchema: PAXOS_BANK_CONFIG_SCHEMA,
  program,
  mutants: defineMutants('paxos-bank', {
    ...CLUSTER_BANK_BUGS,
    ...PAXOS_BANK_COMMIT_BUGS,
    ...CLIENT_REPLY_BUGS,
    ...MIGRATION_BUGS,
  }),
  peers: PAXOS_BANK_PEERS,
  operations: PAXOS_BANK_OPERATIONS,
  edgeSetups: createClusterEdgeSetups('balance-linearizable'),
  searchSetups: [
    ...createClusterSetups({ transfer: 6, balance: 1, 'balance-linearizable': 1, 'balance-own-writes': 1 }),
    {
      nodes: 6,
      config: { items: 8, checkpointEvery: 5 },
      mix: { transfer: 6, 'balance-linearizable': 2, migrate: 1 },
      amount: [1, 4],
      anyNode: true,
    },
  ],
  createResharder,
  definesSections: ['postings'],
};
