import type { ClientOperation } from '../../run/workload/operation.js';
import { noArgumentOperation, nodeTransferOperation } from '../../run/workload/operation-builders.js';

export const LEDGER_OPERATIONS: Record<string, ClientOperation> = {
  transfer: nodeTransferOperation(
    'transfer',
    'pay an amount from the account of the node asked to the account of another',
  ),
  balance: noArgumentOperation(
    'balance',
    'read',
    'read the balance of the account of the node asked, from its own table',
  ),
};
