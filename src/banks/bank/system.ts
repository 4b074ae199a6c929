import { isCheckOfLevel } from '../../history/bank-consistency.js';
import type { Bank } from '../../system/bank.js';
import { defineMutants } from '../../system/mutant.js';
import { readSystemSpec } from '../../system/spec-file.js';
import { withEdgeSetups, withOtherSizes } from '../common/edge-setups.js';
import { BANK_CONFIG_SCHEMA, type BankConfig, resolveBankConfig } from './config.js';
import { RAFT_BANK_MUTANTS } from './mutants.js';
import { program } from './node.js';
import { BANK_OPERATIONS } from './operations.js';
import { formatBankStarter } from './starter.js';

const SEARCH_LOAD = { mix: { transfer: 3, balance: 1, read: 2 }, anyNode: true };

/** Any bank. The specification covers only its replies to clients, so nodes may use a protocol of their own. */
export const bank: Bank<BankConfig> = {
  name: 'bank',
  specifications: ['bank'],
  says: 'any bank that answers transfer, balance and read; the protocol between its nodes is your own',
  spec: readSystemSpec('bank'),
  configSchema: BANK_CONFIG_SCHEMA,
  configure: resolveBankConfig,
  accounts: (config) => config.balances,
  program,
  mutants: defineMutants('bank', RAFT_BANK_MUTANTS),
  operations: BANK_OPERATIONS,
  searchSetups: withEdgeSetups(
    [
      // A lost or repeated transfer always shows if none is refused and no two have the same amount.
      { ...SEARCH_LOAD, nodes: 3, weight: 6, config: { initialBalance: 1_000_000 }, amount: [1, 10_000] },
      { ...SEARCH_LOAD, nodes: 5, weight: 2, config: { initialBalance: 1_000_000 }, amount: [1, 10_000] },
      { ...SEARCH_LOAD, nodes: 3, config: { initialBalance: 200 }, amount: [1, 100] },
    ],
    [],
  ),
  edgeSetups: withOtherSizes({ nodes: 3, anyNode: true }),
  standardMix: { read: 'balance', others: { transfer: 1 } },
  // Enough to overlap on five accounts, and few enough for the search for a linearization.
  defaultClients: 5,
  isDefaultCheck: isCheckOfLevel,
  finalRead: {
    operations: ['read', 'journal'],
    byAccount: 'balance',
    comparable: ({ balances, balance }) => balances ?? balance,
  },
  starter: { formatScenario: formatBankStarter, isStandalone: true },
};
