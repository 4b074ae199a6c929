import type { Bank } from '../../system/bank.js';
import { defineMutants } from '../../system/mutant.js';
import { readSystemSpec } from '../../system/spec-file.js';
import { withEdgeSetups, withOtherSizes } from '../common/edge-setups.js';
import { createCourseStarter } from '../common/starter.js';
import { LEDGER_CONFIG_SCHEMA, type LedgerConfig, resolveLedgerConfig } from './config.js';
import { LEDGER_MUTANTS } from './mutants.js';
import { program } from './node.js';
import { LEDGER_OPERATIONS } from './operations.js';
import { LEDGER_PEERS } from './peers.js';

/** A hash-linked ledger that nodes extend one at a time, using Lamport's mutual exclusion. */
export const mutexLedger: Bank<LedgerConfig> = {
  name: 'mutex-ledger',
  specifications: ['mutex-ledger'],
  says: "nodes append transfers to a hash-linked ledger one at a time, using Lamport's mutual exclusion",
  spec: readSystemSpec('mutex-ledger'),
  configSchema: LEDGER_CONFIG_SCHEMA,
  configure: resolveLedgerConfig,
  accounts: (config) => config.balances,
  program,
  mutants: defineMutants('mutex-ledger', LEDGER_MUTANTS),
  peers: LEDGER_PEERS,
  operations: LEDGER_OPERATIONS,
  searchSetups: withEdgeSetups(
    [{ nodes: 3 }, { nodes: 2, config: { holdMs: 5 } }, { nodes: 4, config: { holdMs: 2 } }].map((size) => ({
      ...size,
      mix: { transfer: 3, balance: 1 },
      amount: [1, 6],
      anyNode: true,
      idempotent: ['transfer'],
      skew: true,
    })),
    [{ nodes: 11 }],
  ),
  edgeSetups: withOtherSizes({ nodes: 3, mix: { transfer: 3, balance: 1 } }, (nodes) =>
    nodes === 1 ? { mix: { balance: 1 } } : {},
  ),
  standardMix: { read: 'balance', others: { transfer: 1 } },
  definesSections: ['hashChain'],
  starter: createCourseStarter('mutex-ledger', '{transfer: 3, balance: 1}'),
};
