import { BANK_CONFIG_SCHEMA } from '../../../banks/bank/config.js';
import { BANK_OPERATIONS } from '../../../banks/bank/operations.js';
import { MEMBER_FIELDS } from '../../../history/member-fields.js';
import { OWN_BALANCE_OPERATION, ownTransferOperation } from './common/operations.js';
import {
  BALANCE_REPLY,
  CHECKS_BY_LEVEL,
  DECISION_REPLY,
  exchangeSpecs,
  LEVEL_CHECKS,
  LEVEL_SPEC,
  localEventSpecs,
  type MemberBank,
  moneyPromise,
  ownAccounts,
  REPORTS_CLOCKS,
  reportsWithTx,
} from './common/variant.js';

export function createMemberLedger(): MemberBank {
  const consistency = { ...BANK_CONFIG_SCHEMA.properties.consistency, default: 'serializable' };
  const accounts = ownAccounts(10, 'serializable', { consistency });
  return {
    ...accounts,
    ...CHECKS_BY_LEVEL,
    operations: {
      transfer: ownTransferOperation('transfer'),
      balance: OWN_BALANCE_OPERATION,
      read: BANK_OPERATIONS.read!,
    },
    defaultMix: { transfer: 3, balance: 1 },
    finalRead: { ...accounts.finalRead, operations: ['read'] },
    spec: {
      ...LEVEL_SPEC,
      messages: exchangeSpecs({ transfer: DECISION_REPLY, balance: BALANCE_REPLY, read: { required: ['balances'] } }),
      events: localEventSpecs({ request: {}, enter: {}, leave: {}, block: MEMBER_FIELDS['hashChain.append'] }),
      mutualExclusion: { request: 'request', enter: 'enter', leave: 'leave' },
      lamportClock: { ticks: [] },
      hashChain: { append: 'block', profile: 'opaque' },
      roles: { holder: { gained: 'enter', lost: 'leave' } },
      checks: ['mutual-exclusion', 'lamport-clock', 'hash-chain', 'exactly-once', ...LEVEL_CHECKS],
      promises: [moneyPromise('transfer')],
      evidence: {
        'mutual-exclusion': 'members report the events "enter" and "leave"',
        'lamport-clock': REPORTS_CLOCKS,
        'hash-chain': 'members report each "block", with "prev" and "hash"',
        'replica-agreement':
          'members report each "block", or the system file has the operation "read" and the final reads succeed',
        'exactly-once': reportsWithTx('the "from", "to" and "amount" of each "block"'),
      },
    },
  };
}
