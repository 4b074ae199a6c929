import { type AssignmentVariant, createClusterInputReader } from '../../assignments/cluster-bank/input.js';
import { createClusterOutputReader } from '../../assignments/cluster-bank/output.js';
import { createClusterPrinter } from '../../assignments/cluster-bank/printer.js';
import { createClusterPrompt } from '../../assignments/cluster-bank/prompt.js';
import type { System } from '../../systems/api/system.js';
import {
  CLUSTER_BANK_CONFIG_SCHEMA,
  type ClusterBankConfig,
  clusterBankBalances,
  clusterBankMaxSilence,
  configureClusterBank,
  createClusterSetups,
} from '../../systems/cluster-bank/config.js';
import { defineMutants } from '../../systems/mutant.js';
import { SHARD_BANK_INHERITED_BUGS } from '../../systems/shard-bank/mutants/inherited.js';
import { SHARD_BANK_COMMIT_BUGS } from '../../systems/shard-bank/mutants/two-phase-commit.js';
import { program } from '../../systems/shard-bank/node.js';
import { SHARD_BANK_OPERATIONS } from '../../systems/shard-bank/operations.js';
import { readSystemSpec } from '../../systems/spec-file.js';

const ASSIGNMENT: AssignmentVariant = {
  items: 3000,
  resetsBetweenSets: false,
  canReshard: false,
  reads: { leader: 'balance', linearizable: 'balance', eventual: 'balance-copy', 'own-writes': 'balance' },
  via: 'via',
  prints: ['PrintDB', 'PrintDatastore', 'Performance'],
};

/** Each cluster replicates a range of the accounts with Paxos. Clients coordinate cross-cluster transfers. */
export const shardBank: System<ClusterBankConfig> = {
  name: 'shard-bank',
  says: 'clusters replicate accounts with Paxos, and clients coordinate two-phase commit for transfers between them',
  spec: readSystemSpec('shard-bank'),
  configSchema: CLUSTER_BANK_CONFIG_SCHEMA,
  configure: configureClusterBank,
  accounts: clusterBankBalances,
  groups: ({ groups }) => groups,
  maxIdleMs: clusterBankMaxSilence,
  program,
  mutants: defineMutants('shard-bank', { ...SHARD_BANK_INHERITED_BUGS, ...SHARD_BANK_COMMIT_BUGS }),
  operations: SHARD_BANK_OPERATIONS,
  searchSetups: createClusterSetups({ transfer: 6, balance: 2, 'balance-copy': 1 }),
  standardMix: { read: 'balance', others: { transfer: 1 } },
  readInput: createClusterInputReader(ASSIGNMENT),
  prompt: createClusterPrompt(ASSIGNMENT),
  readOutput: createClusterOutputReader('shard-bank', { items: 3000, resetsBetweenSets: false, canReshard: false }),
  createPrinter: createClusterPrinter('S'),
};
