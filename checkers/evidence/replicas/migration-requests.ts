import { ERROR_CODES } from '../../../src/history/error-codes.js';
import type { History } from '../../../src/history/history.js';
import { createFieldScanner } from '../../../src/history/json/field-scanner.js';
import { oncePerHistory } from '../../base/once-per-history.js';
import { clientOperationsOf, ENDED_FAIL, ENDED_OK } from '../calls/operations.js';
import { findLateReplies } from '../calls/replies.js';
import { txAt } from '../events/event-index.js';

/** A migration that a client requested under one transaction id. A retried migration may have several results. */
export interface MigrationRequest {
  tx: string;
  accounts: ReadonlySet<string>;
  /** The names of the source and target clusters. */
  from: string;
  to: string;
  client: string;
  /** The first invocation event. */
  row: number;
  /** The event at which the client learned that the accounts moved. */
  acknowledged?: number;
  /**
   * The event at which the client learned that the accounts will never move: it got an abort, or every attempt
   * definitely failed.
   */
  rejected?: number;
}

/** All requested migrations by transaction id, in history order. Empty if the spec has no `migration` section. */
export const migrationRequestsOf = oncePerHistory((history): ReadonlyMap<string, MigrationRequest> => {
  const requests = new Map<string, MigrationRequest>();
  const attempts = findAttempts(history);
  if (attempts.length === 0) return requests;
  const { invoke, end, ending, args, client } = clientOperationsOf(history);
  const late = findLateReplies(history);
  /** The migrations with an attempt that did not definitely fail. */
  const mayHaveMoved = new Set<MigrationRequest>();
  const failures = new Map<MigrationRequest, number>();
  for (const operation of attempts) {
    const { accounts, from, to } = args(operation);
    const tx = txAt(history, invoke[operation]);
    if (typeof tx !== 'string' || !Array.isArray(accounts)) continue;
    const request = requests.getOrInsertComputed(tx, () => ({
      tx,
      accounts: new Set(accounts.map(String)),
      from: String(from),
      to: String(to),
      client: client(operation),
      row: invoke[operation],
    }));
    const row = late.get(operation)?.row ?? end[operation];
    const { type, code } = row < 0 ? NO_RESULT : history.body(row);
    if (ending[operation] === ENDED_FAIL || (late.has(operation) && type === 'error')) {
      failures.set(request, row);
      if (code === ERROR_CODES.abort.code) request.rejected ??= row;
      continue;
    }
    mayHaveMoved.add(request);
    if (ending[operation] === ENDED_OK || late.has(operation)) request.acknowledged ??= row;
  }
  for (const [request, row] of failures) if (!mayHaveMoved.has(request)) request.rejected ??= row;
  return requests;
});

const NO_RESULT: Record<string, unknown> = {};

/** Returns the operations that request a migration. Most runs have none, so the other invocations are not parsed. */
function findAttempts(history: History): number[] {
  const name = history.header.spec.migration?.operation;
  if (name === undefined) return [];
  const { count, invoke, args } = clientOperationsOf(history);
  const fields = createFieldScanner(history, ['accounts']);
  const attempts: number[] = [];
  for (let i = 0; i < count; i++)
    if (fields.scan(invoke[i]) && fields.offsets[0] >= 0 && args(i).do === name) attempts.push(i);
  return attempts;
}

/** Formats as `migration m1 (g1 → g2)`. */
export function formatMigration({ tx, from, to }: MigrationRequest): string {
  return `migration ${tx} (${from} → ${to})`;
}
