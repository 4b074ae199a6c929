import type { System } from '../../systems/api/system.js';
import { defineMutants } from '../../systems/mutant.js';
import { readSystemSpec } from '../../systems/spec-file.js';
import { type AssignmentVariant, createClusterInputReader } from '../common/cluster/assignment/input.js';
import { createClusterOutputReader } from '../common/cluster/assignment/output.js';
import { createClusterPrinter } from '../common/cluster/assignment/printer.js';
import { createClusterPrompt } from '../common/cluster/assignment/prompt.js';
import {
  CLUSTER_BANK_CONFIG_SCHEMA,
  type ClusterBankConfig,
  clusterBankBalances,
  clusterBankMaxSilence,
  configureClusterBank,
  createClusterSetups,
} from '../common/cluster/config.js';
import { SHARD_BANK_INHERITED_BUGS } from './mutants/inherited.js';
import { SHARD_BANK_COMMIT_BUGS } from './mutants/two-phase-commit.js';
import { program } from './node.js';
import { SHARD_BANK_OPERATIONS } from './operations.js';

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
