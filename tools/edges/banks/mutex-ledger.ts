import { mutexLedger } from '../../../src/banks/mutex-ledger/system.js';
import type { EdgeProfile } from '../profile.js';

const INVALID = { requirement: 'invalid-transfer' };

export const LEDGER_EDGES: EdgeProfile = {
  system: mutexLedger,
  setup: { nodes: { count: 3 } },
  accounts: ['n1', 'n2', 'n3'],
  move: ({ from, ...args }) => ({ at: from!, operation: 'transfer', args }),
  read: (at) => ({ at, operation: 'balance', args: {} }),
  dumpSize: 3,
  load: { mix: { transfer: 3, balance: 1 }, amount: [1, 6] },
  loneLoad: { mix: { balance: 1 } },
  requirements: {
    zeroBalances: 'initial-balance',
    oddIds: 'any-tx',
    lateRetries: 'retry',
    outcomes: 'outcome',
    sizes: 'any-size',
  },
  requests: [{ at: 'n1', body: { type: 'transfer', to: 'n2', amount: 1, tx: 't' } }],
  invalid: { to: INVALID, amount: INVALID, 'tx missing': INVALID },
};
