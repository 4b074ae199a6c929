import type { Bank } from '../../systems/api/bank.js';
import { defineMutants } from '../../systems/mutant.js';
import { createSparsePeer } from '../../systems/peers.js';
import { readSystemSpec } from '../../systems/spec-file.js';
import { createPatternCompiler } from '../common/assignment/output-patterns.js';
import { withEdgeSetups } from '../common/edge-setups.js';
import { adaptBankToMembers } from '../common/members/variant.js';
import { createCourseStarter } from '../common/starter.js';
import { readBranchInput } from './assignment/input.js';
import { readBranchOutput } from './assignment/output.js';
import { BRANCH_PATTERN_KINDS } from './assignment/pattern-kinds.js';
import { createBranchPrinter } from './assignment/printer.js';
import { BRANCH_PROMPT } from './assignment/prompt.js';
import { BRANCH_CONFIG_SCHEMA, type BranchConfig, JOINT_ACCOUNT, resolveBranchConfig } from './config.js';
import { createMemberBranchBank } from './members.js';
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
  standardMix: { read: 'query', others: { deposit: 1, withdraw: 1 } },
  readInput: (text, file) => [readBranchInput(text, file)],
  prompt: BRANCH_PROMPT,
  createPrinter: createBranchPrinter,
  readOutput: readBranchOutput,
  compilePatterns: createPatternCompiler(BRANCH_PATTERN_KINDS),
  forMembers: (members) => adaptBankToMembers(branchBank, members, createMemberBranchBank),
  starter: createCourseStarter('branch-bank', '{deposit: 3, withdraw: 2, query: 2}'),
};
