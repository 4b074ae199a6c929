import { shardBank } from '../../../src/banks/shard-bank/system.js';
import type { EdgeProfile } from '../profile.js';

export const SHARD_EDGES: EdgeProfile = {
  system: shardBank,
  setup: { nodes: { count: 6 }, config: { items: 10 } },
  accounts: ['1', '2', '6'],
  move: (move) => ({ at: move.from === '6' ? 'n4' : 'n1', operation: 'transfer', args: { ...move } }),
  read: (account) => ({ at: account === '6' ? 'n4' : 'n1', operation: 'balance', args: { account } }),
  dumpSize: 5,
  load: { mix: { transfer: 3, balance: 1 }, amount: [1, 6] },
  configFor: () => ({ clusters: 1 }),
  requirements: {},
  requests: [
    { at: 'n1', body: { type: 'transfer', tx: 't', from: '1', to: '2', amount: 1 } },
    { at: 'n1', body: { type: 'balance', account: '1', read: 'latest' } },
  ],
  invalid: {},
};
