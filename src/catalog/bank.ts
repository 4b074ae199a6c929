import { BANK_LEVELS, type BankGuarantees } from '../history/bank-consistency.js';
import type { System } from '../system-api/system.js';
import { BANK_CONFIG_SCHEMA, type BankConfig, resolveBankConfig } from '../systems/bank/config.js';
import { RAFT_BANK_MUTANTS } from '../systems/bank/mutants.js';
import { program } from '../systems/bank/node.js';
import { BANK_OPERATIONS } from '../systems/bank/operations.js';
import { defineMutants } from '../systems/mutant.js';
import { readSystemSpec } from '../systems/spec-file.js';

const LEVELS: Record<string, BankGuarantees> = BANK_LEVELS;

/** Any bank. The specification covers only its replies to clients, so nodes may use a protocol of their own. */
export const bank: System<BankConfig> = {
  name: 'bank',
  says: 'any bank that answers transfer, balance and read; the protocol between its nodes is your own',
  spec: readSystemSpec('bank'),
  configSchema: BANK_CONFIG_SCHEMA,
  configure: resolveBankConfig,
  accounts: (config) => config.balances,
  program,
  mutants: defineMutants('bank', RAFT_BANK_MUTANTS),
  operations: BANK_OPERATIONS,
  searchSetups: [{ nodes: 3, weight: 3 }, { nodes: 5 }].map((size) => ({
    ...size,
    config: { initialBalance: 40 },
    mix: { transfer: 3, balance: 1, read: 2 },
    anyNode: true,
  })),
  standardMix: { read: 'balance', others: { transfer: 1 } },
  // Enough to overlap on five accounts, and few enough for the search for a linearization.
  defaultClients: 5,
  isDefaultCheck: (name, { consistency }) =>
    LEVELS[consistency]!.checks.includes(name) || !Object.values(LEVELS).some(({ checks }) => checks.includes(name)),
  finalRead: { operations: ['read', 'journal'], comparable: ({ balances }) => balances },
};
