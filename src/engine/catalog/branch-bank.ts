import { readBranchInput } from '../../assignments/branch-bank/input.js';
import { readBranchOutput } from '../../assignments/branch-bank/output.js';
import { createBranchPrinter } from '../../assignments/branch-bank/printer.js';
import { BRANCH_PROMPT } from '../../assignments/branch-bank/prompt.js';
import type { System } from '../../systems/api/system.js';
import {
  BRANCH_CONFIG_SCHEMA,
  type BranchConfig,
  JOINT_ACCOUNT,
  resolveBranchConfig,
} from '../../systems/branch-bank/config.js';
import { BRANCH_MUTANTS } from '../../systems/branch-bank/mutants.js';
import { program } from '../../systems/branch-bank/node.js';
import { BRANCH_OPERATIONS } from '../../systems/branch-bank/operations.js';
import { defineMutants } from '../../systems/mutant.js';
import { readSystemSpec } from '../../systems/spec-file.js';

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
