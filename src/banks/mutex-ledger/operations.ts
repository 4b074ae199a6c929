import type { ClientOperation } from '../../system/clients/operation.js';
import { noArgumentOperation } from '../../system/clients/operation-builders.js';
import { nodeTransferOperation } from '../common/node-transfer.js';

export const LEDGER_OPERATIONS: Record<string, ClientOperation> = {
  transfer: nodeTransferOperation(
    'transfer',
    "transfer an amount from the target node's account to another node's account",
  ),
  balance: noArgumentOperation(
    'balance',
    'read',
    "read the balance of the target node's account from its local balance table",
  ),
};
