import { branchBank } from '../../../src/banks/branch-bank/system.js';
import type { EdgeProfile } from '../profile.js';

const INVALID = { requirement: 'invalid-write' };

export const BRANCH_EDGES: EdgeProfile = {
  system: branchBank,
  setup: { nodes: { count: 3 } },
  accounts: ['joint', undefined, undefined],
  move: ({ from, to: _to, ...args }) => ({ at: 'n1', operation: from === undefined ? 'deposit' : 'withdraw', args }),
  read: () => ({ at: 'n2', operation: 'query', args: {} }),
  dumpSize: 1,
  load: { mix: { deposit: 3, withdraw: 4, query: 2 }, amount: [1, 6], route: 'any' },
  requirements: {
    zeroBalances: 'initial-balance',
    oddIds: 'any-tx',
    lateRetries: 'retry',
    outcomes: 'outcome',
    sizes: 'any-size',
  },
  requests: ['deposit', 'withdraw'].map((type) => ({
    at: 'n1',
    body: { type, tx: 't', amount: 1, clock: 1, seen: {} },
  })),
  invalid: { amount: INVALID, 'tx missing': INVALID },
};
