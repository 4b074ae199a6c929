import { readSnapshotInput } from '../../assignments/snapshot-bank/input.js';
import { SNAPSHOT_INPUT_GENERATOR } from '../../assignments/snapshot-bank/input-generator.js';
import { readSnapshotOutput } from '../../assignments/snapshot-bank/output.js';
import { createSnapshotPrinter } from '../../assignments/snapshot-bank/printer.js';
import { SNAPSHOT_PROMPT } from '../../assignments/snapshot-bank/prompt.js';
import type { SearchSetup, System } from '../../systems/api/system.js';
import { defineMutants } from '../../systems/mutant.js';
import {
  resolveSnapshotConfig,
  SNAPSHOT_CONFIG_SCHEMA,
  type SnapshotBankConfig,
} from '../../systems/snapshot-bank/config.js';
import { SNAPSHOT_CLOCK_MUTANTS } from '../../systems/snapshot-bank/mutants/clocks.js';
import { SNAPSHOT_TRANSFER_MUTANTS } from '../../systems/snapshot-bank/mutants/money.js';
import { SNAPSHOT_RECORDING_MUTANTS } from '../../systems/snapshot-bank/mutants/snapshots.js';
import { program } from '../../systems/snapshot-bank/node.js';
import { SNAPSHOT_OPERATIONS } from '../../systems/snapshot-bank/operations.js';
import { readSystemSpec } from '../../systems/spec-file.js';

const SETUPS: readonly SearchSetup[] = [
  { nodes: 3, mix: { send: 8, snapshot: 1, collect: 1, balance: 1 }, amount: [1, 30], weight: 2 },
  { nodes: 4, mix: { send: 8, snapshot: 2, collect: 1, balance: 1 }, amount: [1, 40] },
  {
    nodes: 3,
    config: { manual: true },
    mix: { send: 5, receive: 9, snapshot: 1, collect: 1, balance: 1 },
    amount: [1, 30],
  },
];

/** Nodes send money to each other while clients take snapshots of the whole bank. */
export const snapshotBank: System<SnapshotBankConfig> = {
  name: 'snapshot-bank',
  says: 'nodes send each other money while observers take Chandy-Lamport snapshots of all accounts and channels',
  spec: readSystemSpec('snapshot-bank'),
  configSchema: SNAPSHOT_CONFIG_SCHEMA,
  configure: resolveSnapshotConfig,
  accounts: (config) => config.balances,
  program,
  mutants: defineMutants('snapshot-bank', {
    ...SNAPSHOT_RECORDING_MUTANTS,
    ...SNAPSHOT_CLOCK_MUTANTS,
    ...SNAPSHOT_TRANSFER_MUTANTS,
  }),
  operations: SNAPSHOT_OPERATIONS,
  searchSetups: SETUPS.map((setup) => ({ ...setup, idempotent: ['send'] })),
  standardMix: { read: 'balance', others: { send: 18, snapshot: 1, collect: 1 } },
  readInput: (text, file) => [readSnapshotInput(text, file)],
  inputGenerator: SNAPSHOT_INPUT_GENERATOR,
  prompt: SNAPSHOT_PROMPT,
  createPrinter: createSnapshotPrinter,
  readOutput: readSnapshotOutput,
};
