import type { Bank } from '../../system/bank.js';
import { defineMutants } from '../../system/mutant.js';
import { createSparsePeer } from '../../system/peers.js';
import { readSystemSpec } from '../../system/spec-file.js';
import type { SearchSetup } from '../../system/system.js';
import { withEdgeSetups, withOtherSizes } from '../common/edge-setups.js';
import { createCourseStarter } from '../common/starter.js';
import { resolveSnapshotConfig, SNAPSHOT_CONFIG_SCHEMA, type SnapshotBankConfig } from './config.js';
import { SNAPSHOT_CLOCK_MUTANTS } from './mutants/clocks.js';
import { SNAPSHOT_TRANSFER_MUTANTS } from './mutants/money.js';
import { SNAPSHOT_RECORDING_MUTANTS } from './mutants/snapshots.js';
import { program } from './node.js';
import { SNAPSHOT_OPERATIONS } from './operations.js';

const OTHER_LOAD = { snapshot: 1, collect: 1, balance: 1 };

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
  edgeSetups: withOtherSizes({ nodes: 3, mix: { send: 8, ...OTHER_LOAD } }, (nodes) =>
    nodes === 1 ? { mix: OTHER_LOAD } : {},
  ),
  standardMix: { read: 'balance', others: { send: 18, snapshot: 1, collect: 1 } },
  definesSections: ['transit', 'snapshots'],
  starter: createCourseStarter('snapshot-bank', '{send: 8, snapshot: 1, collect: 1, balance: 1}'),
};
