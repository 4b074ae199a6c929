import type { Bank } from '../../system/bank.js';
import { defineMutants } from '../../system/mutant.js';
import { createSparsePeer } from '../../system/peers.js';
import { readSystemSpec } from '../../system/spec-file.js';
import { withEdgeSetups, withOtherSizes } from '../common/edge-setups.js';
import { createCourseStarter } from '../common/starter.js';
import { BRANCH_CONFIG_SCHEMA, type BranchConfig, JOINT_ACCOUNT, resolveBranchConfig } from './config.js';
import { BRANCH_MUTANTS } from './mutants.js';
import { program } from './node.js';
import { BRANCH_OPERATIONS } from './operations.js';

/** Branches replicate the deposits and withdrawals of one account and provide session guarantees. */
export const branchBank: Bank<BranchConfig> = {
  name: 'branch-bank',
  specifications: ['branch-bank'],
  says: 'branches replicate the deposits and withdrawals of one account; a customer sees its own writes at every branch',
  spec: readSystemSpec('branch-bank'),
  configSchema: BRANCH_CONFIG_SCHEMA,
  configure: resolveBranchConfig,
  accounts: ({ initialBalance }) => ({ [JOINT_ACCOUNT]: initialBalance }),
  program,
  peers: { sparse: createSparsePeer(program) },
  mutants: defineMutants('branch-bank', BRANCH_MUTANTS),
  operations: BRANCH_OPERATIONS,
  movesClients: true,
  searchSetups: withEdgeSetups(
    [
      { nodes: 3, config: { initialBalance: 100 } },
      { nodes: 3, config: { initialBalance: 10 } },
      { nodes: 4, config: { initialBalance: 100 } },
    ].map((size) => ({ ...size, anyNode: true, idempotent: ['deposit', 'withdraw'] })),
    [{ nodes: 1 }, { nodes: 2, config: { initialBalance: 0 } }, { nodes: 11 }],
  ),
  edgeSetups: withOtherSizes({ nodes: 3, mix: { deposit: 3, withdraw: 4, query: 2 } }),
  standardMix: { read: 'query', others: { deposit: 1, withdraw: 1 } },
  starter: createCourseStarter('branch-bank', '{deposit: 3, withdraw: 2, query: 2}'),
};
