import { createHash } from 'node:crypto';
import type { Transactions } from './model.js';

/**
 * Returns a SHA-256 of the transactions: their sessions, timing, operations and outcomes. It does not depend on the
 * file format or on compression.
 */
export function digestTransactions(log: Transactions): string {
  const hash = createHash('sha256').update(log.model);
  const { outcome, invoked, completed, session, first, micro, key, version, replaced, list, lists } = log;
  for (const column of [outcome, invoked, completed, session, first, micro, key, version, replaced, list, lists]) {
    hash.update(`/${column?.length ?? ''}/`);
    if (column !== undefined) hash.update(new Uint8Array(column.buffer, column.byteOffset, column.byteLength));
  }
  return hash.digest('hex');
}
