import type { Bank } from '../../systems/api/bank.js';
import { defineMutants } from '../../systems/mutant.js';
import { readSystemSpec } from '../../systems/spec-file.js';
import { createPatternCompiler } from '../common/assignment/output-patterns.js';
import { PLAIN_PATTERN_KINDS } from '../common/assignment/pattern-kinds.js';
import {
  type AssignmentVariant,
  createClusterInputReader,
  withoutLastSummary,
} from '../common/cluster/assignment/input.js';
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
import { createMemberShardedBank } from '../common/cluster/members.js';
import { adaptBankToMembers } from '../common/members/variant.js';
import { createCourseStarter } from '../common/starter.js';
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
export const shardBank: Bank<ClusterBankConfig> = {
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
  compilePatterns: createPatternCompiler(PLAIN_PATTERN_KINDS),
  withoutOpenEnd: withoutLastSummary,
  forMembers: (members) => adaptBankToMembers(shardBank, members, createMemberShardedBank),
  starter: createCourseStarter('shard-bank', '{transfer: 4, balance: 1}', { usesPaxos: true }),
  legacyTitles: {
    'reference-all-that-it-has': 'all that an item has, and more',
    'reference-back-from-absence': 'asked after an absence',
    'reference-client-falls-late': 'a client falls while it tells its decision',
    'reference-clients-fall': 'clients and nodes fall',
    'reference-contact-servers': 'one contact server after the other',
    'reference-half-way': 'nobody sees half of a payment',
    'reference-in-doubt': 'a client falls between the phases',
    'reference-large-clusters': 'three of five are enough',
    'reference-leaders-fall': 'leaders fall with payments on their way',
    'reference-linearizable-reads': 'linearizable reads while leaders are replaced',
    'reference-long-absence': 'back after many payments',
    'reference-no-majority': 'a cluster without a majority',
    'reference-one-node': 'one node',
    'reference-payments': 'clients coordinate their payments',
    'reference-replaced-contacts': 'a commit for leaders that were replaced',
    'reference-two-nodes': 'two nodes',
  },
};
