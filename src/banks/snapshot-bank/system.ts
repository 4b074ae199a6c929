import type { Bank } from '../../systems/api/bank.js';
import type { SearchSetup } from '../../systems/api/system.js';
import { defineMutants } from '../../systems/mutant.js';
import { createSparsePeer } from '../../systems/peers.js';
import { readSystemSpec } from '../../systems/spec-file.js';
import { createPatternCompiler } from '../common/assignment/output-patterns.js';
import { withEdgeSetups } from '../common/edge-setups.js';
import { adaptBankToMembers } from '../common/members/variant.js';
import { createCourseStarter } from '../common/starter.js';
import { readSnapshotInput, withoutLastCreations } from './assignment/input.js';
import { SNAPSHOT_INPUT_GENERATOR } from './assignment/input-generator.js';
import { readSnapshotOutput } from './assignment/output.js';
import { SNAPSHOT_PATTERN_KINDS } from './assignment/pattern-kinds.js';
import { createSnapshotPrinter } from './assignment/printer.js';
import { SNAPSHOT_PROMPT } from './assignment/prompt.js';
import { resolveSnapshotConfig, SNAPSHOT_CONFIG_SCHEMA, type SnapshotBankConfig } from './config.js';
import { createMemberSnapshotBank } from './members.js';
import { SNAPSHOT_CLOCK_MUTANTS } from './mutants/clocks.js';
import { SNAPSHOT_TRANSFER_MUTANTS } from './mutants/money.js';
import { SNAPSHOT_RECORDING_MUTANTS } from './mutants/snapshots.js';
import { program } from './node.js';
import { SNAPSHOT_OPERATIONS } from './operations.js';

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
export const snapshotBank: Bank<SnapshotBankConfig> = {
  name: 'snapshot-bank',
  specifications: ['snapshot-bank'],
  says: 'nodes send each other money while observers take Chandy-Lamport snapshots of all accounts and channels',
  spec: readSystemSpec('snapshot-bank'),
  configSchema: SNAPSHOT_CONFIG_SCHEMA,
  configure: resolveSnapshotConfig,
  accounts: (config) => config.balances,
  program,
  peers: { sparse: createSparsePeer(program) },
  mutants: defineMutants('snapshot-bank', {
    ...SNAPSHOT_RECORDING_MUTANTS,
    ...SNAPSHOT_CLOCK_MUTANTS,
    ...SNAPSHOT_TRANSFER_MUTANTS,
  }),
  operations: SNAPSHOT_OPERATIONS,
  searchSetups: withEdgeSetups(
    SETUPS.map((setup) => ({ ...setup, idempotent: ['send'] })),
    [{ nodes: 1, mix: { snapshot: 1, collect: 1, balance: 1 } }, { nodes: 2 }, { nodes: 11 }],
  ),
  standardMix: { read: 'balance', others: { send: 18, snapshot: 1, collect: 1 } },
  readInput: (text, file) => [readSnapshotInput(text, file)],
  inputGenerator: SNAPSHOT_INPUT_GENERATOR,
  prompt: SNAPSHOT_PROMPT,
  createPrinter: createSnapshotPrinter,
  readOutput: readSnapshotOutput,
  compilePatterns: createPatternCompiler(SNAPSHOT_PATTERN_KINDS),
  withoutOpenEnd: withoutLastCreations,
  forMembers: (members) => adaptBankToMembers(snapshotBank, members, createMemberSnapshotBank),
  definesSections: ['transit', 'snapshots'],
  starter: createCourseStarter('snapshot-bank', '{send: 8, snapshot: 1, collect: 1, balance: 1}'),
};
