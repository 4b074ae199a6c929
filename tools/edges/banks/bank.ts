import { bank } from '../../../src/banks/bank/system.js';
import type { EdgeProfile } from '../profile.js';

const INVALID_AMOUNT = { requirement: 'invalid-request', codes: [12, 20] };
const NO_ACCOUNT = { requirement: 'malformed-request', codes: [12, 20] };

export const BANK_EDGES: EdgeProfile = {
  system: bank,
  // A system file that inherits the scenarios may have other accounts by default.
  setup: { nodes: { count: 3 }, config: { accounts: 5 } },
  accounts: ['a1', 'a2', 'a3'],
  move: (move) => ({ at: 'n1', operation: 'transfer', args: { ...move } }),
  read: (account) => ({ at: 'n2', operation: 'balance', args: { account } }),
  mayFail: true,
  warmUp: '2s',
  load: { route: 'any', think: { uniform: ['0ms', '40ms'] } },
  requirements: { oddIds: 'any-tx', lateRetries: 'retry', sizes: 'any-size' },
  requests: [
    { at: 'n1', body: { type: 'transfer', tx: 't', from: 'a1', to: 'a2', amount: 1 } },
    { at: 'n1', body: { type: 'balance', account: 'a1' } },
  ],
  invalid: {
    'amount zero': INVALID_AMOUNT,
    'amount negative': INVALID_AMOUNT,
    from: NO_ACCOUNT,
    to: NO_ACCOUNT,
    account: NO_ACCOUNT,
  },
  alwaysAllowedCodes: [11],
};
