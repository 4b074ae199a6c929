import { shardBank } from '../../../src/banks/shard-bank/system.js';
import type { EdgeProfile } from '../profile.js';

const INVALID = { requirement: 'invalid-request' };

export const SHARD_EDGES: EdgeProfile = {
  system: shardBank,
  setup: {
    nodes: { count: 4 },
    config: { items: 10, clusters: 2, heartbeatMs: 100, patienceMs: 500 },
    limits: { timeout: '10s', start: '30s' },
  },
  warmUp: '4s',
  accounts: ['1', '2', '6'],
  move: (move) => ({ at: move.from === '6' ? 'n3' : 'n1', operation: 'transfer', args: { ...move } }),
  read: (account) => ({ at: account === '6' ? 'n3' : 'n1', operation: 'balance', args: { account } }),
  dumpSize: 5,
  load: { mix: { transfer: 3, balance: 1 }, amount: [1, 6] },
  configFor: () => ({ clusters: 1 }),
  requirements: {
    zeroBalances: 'initial-balance',
    oddIds: 'any-tx',
    lateRetries: 'retry',
    outcomes: 'outcome',
    sizes: 'any-size',
  },
  requests: [
    { at: 'n1', body: { type: 'transfer', tx: 't', from: '1', to: '2', amount: 1 } },
    { at: 'n1', body: { type: '2PC-PREPARE', tx: 't', from: '1', to: '6', amount: 1 } },
    { at: 'n1', body: { type: 'balance', account: '1', read: 'latest' } },
  ],
  invalid: { amount: INVALID, 'tx missing': INVALID },
};
