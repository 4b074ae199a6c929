import { SNAPSHOT_OPERATIONS } from '../../../banks/snapshot-bank/operations.js';
import { MEMBER_FIELDS } from '../../../history/member-fields.js';
import type { Body } from '../../../hosts/node-api/message.js';
import type { ClientOperation } from '../../../system/clients/operation.js';
import { OWN_BALANCE_OPERATION, ownTransferOperation } from './common/operations.js';
import {
  BALANCE_REPLY,
  DECISION_REPLY,
  exchangeSpecs,
  localEventSpecs,
  type MemberBank,
  moneyPromise,
  ownAccounts,
} from './common/variant.js';

const BEGIN_SNAPSHOT_OPERATION = {
  ...SNAPSHOT_OPERATIONS.snapshot!,
  outcome: ({ type, balances: states, channels }: Body) =>
    type === 'snapshot_ok'
      ? { result: { result: 'begun', ...(states !== undefined && { states, channels }) } }
      : undefined,
} as ClientOperation;

export function createMemberSnapshotBank(): MemberBank {
  const message = (type: string, body: object) => ({ says: type, from: 'node' as const, to: 'node' as const, body });
  return {
    ...ownAccounts(100, 'eventual'),
    operations: {
      send: ownTransferOperation('send'),
      balance: OWN_BALANCE_OPERATION,
      snapshot: BEGIN_SNAPSHOT_OPERATION,
    },
    defaultMix: { send: 8, balance: 1, snapshot: 1 },
    spec: {
      messages: {
        ...exchangeSpecs({ send: DECISION_REPLY, balance: BALANCE_REPLY, snapshot: {} }),
        transfer: message('transfer', MEMBER_FIELDS['transit.message']),
        marker: message('marker', MEMBER_FIELDS['snapshots.marker']),
      },
      events: localEventSpecs({
        record: MEMBER_FIELDS['snapshots.record'],
        channel: MEMBER_FIELDS['snapshots.channel'],
      }),
      totals: { read: 'read', transfer: 'send' },
      transit: { message: 'transfer' },
      snapshots: { begin: 'snapshot', marker: 'marker', record: 'record', channel: 'channel', collect: 'collect' },
      checks: ['snapshot-consistency', 'money-conservation', 'vector-clock'],
      promises: [moneyPromise('send')],
      evidence: {
        'snapshot-consistency':
          'members report "record" and "channel", or the adapter returns the snapshot as {balances, channels}',
        'vector-clock': 'members report "send" and "recv" events with a "vclock"',
        'causal-delivery': 'the system file has a section "delivery" and lists the check, and each "recv" has an "id"',
      },
    },
  };
}
