import { readLedgerInput } from '../../assignments/mutex-ledger/input.js';
import { readLedgerOutput } from '../../assignments/mutex-ledger/output.js';
import { createLedgerPrinter } from '../../assignments/mutex-ledger/printer.js';
import { LEDGER_PROMPT } from '../../assignments/mutex-ledger/prompt.js';
import type { System } from '../../systems/api/system.js';
import { defineMutants } from '../../systems/mutant.js';
import { LEDGER_CONFIG_SCHEMA, type LedgerConfig, resolveLedgerConfig } from '../../systems/mutex-ledger/config.js';
import { LEDGER_MUTANTS } from '../../systems/mutex-ledger/mutants.js';
import { program } from '../../systems/mutex-ledger/node.js';
import { LEDGER_OPERATIONS } from '../../systems/mutex-ledger/operations.js';
import { readSystemSpec } from '../../systems/spec-file.js';

/** A hash-linked ledger that nodes extend one at a time, using Lamport's mutual exclusion. */
export const mutexLedger: System<LedgerConfig> = {
  name: 'mutex-ledger',
  says: "nodes append transfers to a hash-linked ledger one at a time, using Lamport's mutual exclusion",
  spec: readSystemSpec('mutex-ledger'),
  configSchema: LEDGER_CONFIG_SCHEMA,
  configure: resolveLedgerConfig,
  accounts: (config) => config.balances,
  program,
  mutants: defineMutants('mutex-ledger', LEDGER_MUTANTS),
  operations: LEDGER_OPERATIONS,
  searchSetups: [{ nodes: 3 }, { nodes: 2, config: { holdMs: 5 } }, { nodes: 4, config: { holdMs: 2 } }].map(
    (size) => ({
      ...size,
      mix: { transfer: 3, balance: 1 },
      amount: [1, 6],
      anyNode: true,
      idempotent: ['transfer'],
      skew: true,
    }),
  ),
  standardMix: { read: 'balance', others: { transfer: 1 } },
  readInput: (text, file, settings) => [readLedgerInput(text, file, settings)],
  prompt: LEDGER_PROMPT,
  createPrinter: createLedgerPrinter,
  readOutput: readLedgerOutput,
};
