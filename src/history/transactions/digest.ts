import { createHash } from 'node:crypto';
import type { Transactions } from './model.js';

/**
 * Tells a log's transactions from those of any other: who did what when, and what it came to. The same log in another
 * format, or packed, has the same.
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
