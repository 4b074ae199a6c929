import { snapshotBank } from '../../../src/banks/snapshot-bank/system.js';
import type { EdgeProfile } from '../profile.js';

const INVALID = { requirement: 'invalid-send' };

export const SNAPSHOT_EDGES: EdgeProfile = {
  system: snapshotBank,
  setup: { nodes: { count: 3 } },
  accounts: ['n1', 'n2', 'n3'],
  move: ({ from, ...args }) => ({ at: from!, operation: 'send', args }),
  read: (at) => ({ at, operation: 'balance', args: {} }),
  dumpSize: 1,
  load: { mix: { send: 8, snapshot: 1, collect: 1, balance: 1 }, amount: [1, 6] },
  loneLoad: { mix: { snapshot: 1, collect: 1, balance: 1 } },
  requirements: {
    zeroBalances: 'initial-balance',
    oddIds: 'any-tx',
    lateRetries: 'retry',
    outcomes: 'outcome',
    sizes: 'any-size',
  },
  requests: [
    { at: 'n1', body: { type: 'send', to: 'n2', amount: 1, tx: 't' } },
    { at: 'n1', body: { type: 'snapshot', snapshot: 's1' } },
  ],
  invalid: { amount: INVALID, 'tx missing': INVALID, to: { requirement: 'unknown-recipient', codes: [1, 12] } },
};
