import type { System } from '../../systems/api/system.js';
import { defineMutants } from '../../systems/mutant.js';
import { readSystemSpec } from '../../systems/spec-file.js';
import { readBranchInput } from './assignment/input.js';
import { readBranchOutput } from './assignment/output.js';
import { createBranchPrinter } from './assignment/printer.js';
import { BRANCH_PROMPT } from './assignment/prompt.js';
import { BRANCH_CONFIG_SCHEMA, type BranchConfig, JOINT_ACCOUNT, resolveBranchConfig } from './config.js';
import { BRANCH_MUTANTS } from './mutants.js';
import { program } from './node.js';
import { BRANCH_OPERATIONS } from './operations.js';

/** Branches replicate the deposits and withdrawals of one account and provide session guarantees. */
export const branchBank: System<BranchConfig> = {
  name: 'branch-bank',
  says: 'branches replicate the deposits and withdrawals of one account; a customer sees its own writes at every branch',
  spec: readSystemSpec('branch-bank'),
  configSchema: BRANCH_CONFIG_SCHEMA,
  configure: resolveBranchConfig,
  accounts: ({ initialBalance }) => ({ [JOINT_ACCOUNT]: initialBalance }),
  program,
  mutants: defineMutants('branch-bank', BRANCH_MUTANTS),
  operations: BRANCH_OPERATIONS,
  searchSetups: [
    { nodes: 3, config: { initialBalance: 100 } },
    { nodes: 3, config: { initialBalance: 10 } },
    { nodes: 4, config: { initialBalance: 100 } },
  ].map((size) => ({ ...size, anyNode: true, idempotent: ['deposit', 'withdraw'] })),
  standardMix: { read: 'query', others: { deposit: 1, withdraw: 1 } },
  readInput: (text, file) => [readBranchInput(text, file)],
  prompt: BRANCH_PROMPT,
  createPrinter: createBranchPrinter,
  readOutput: readBranchOutput,
};
