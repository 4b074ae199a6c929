import { bank } from '../../../src/banks/bank/system.js';
import type { EdgeProfile } from '../profile.js';

export const BANK_EDGES: EdgeProfile = {
  system: bank,
  setup: { nodes: { count: 3 } },
  accounts: ['a1', 'a2', 'a3'],
  move: (move) => ({ at: 'n1', operation: 'transfer', args: { ...move } }),
  read: (account) => ({ at: 'n2', operation: 'balance', args: { account } }),
  mayFail: true,
  load: {},
  requirements: {},
  requests: [
    { at: 'n1', body: { type: 'transfer', tx: 't', from: 'a1', to: 'a2', amount: 1 } },
    { at: 'n1', body: { type: 'balance', account: 'a1' } },
  ],
  invalid: {},
  alwaysAllowedCodes: [11],
};
