import type { Bank } from '../../system/bank.js';
import { defineMutants } from '../../system/mutant.js';
import { createSparsePeer } from '../../system/peers.js';
import { CLUSTER_BANK_CONFIG_SCHEMA, type ClusterBankConfig, createClusterSetups } from '../common/cluster/config.js';
import { createClusterEdgeSetups, createClusterFields } from '../common/cluster/system-fields.js';
import { SHARD_BANK_INHERITED_BUGS } from './mutants/inherited.js';
import { SHARD_BANK_COMMIT_BUGS } from './mutants/two-phase-commit.js';
import { program } from './node.js';
import { SHARD_BANK_OPERATIONS } from './operations.js';

/** Each cluster replicates a range of the accounts with Paxos. Clients coordinate cross-cluster transfers. */
export const shardBank: Bank<ClusterBankConfig> = {
  ...createClusterFields('shard-bank'),
  says: 'clusters replicate accounts with Paxos, and clients coordinate two-phase commit for transfers between them',
  configSchema: CLUSTER_BANK_CONFIG_SCHEMA,
  program,
  mutants: defineMutants('shard-bank', { ...SHARD_BANK_INHERITED_BUGS, ...SHARD_BANK_COMMIT_BUGS }),
  peers: { sparse: createSparsePeer(program) },
  operations: SHARD_BANK_OPERATIONS,
  edgeSetups: createClusterEdgeSetups('balance'),
  searchSetups: createClusterSetups({ transfer: 6, balance: 2, 'balance-copy': 1 }),
};
