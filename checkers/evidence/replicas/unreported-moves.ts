import { holdersOf } from '../../../src/history/groups.js';
import type { History } from '../../../src/history/history.js';
import { addIfAbsent } from '../../../src/support/collections.js';
import { oncePerHistory } from '../../base/once-per-history.js';
import { clientOperationsOf } from '../calls/operations.js';
import { rowsOfKind, txAt } from '../events/event-index.js';
import { nodeAt } from '../events/incarnations.js';
import { nodesNeverReporting } from '../events/omitted-events.js';
import { type MigrationRequest, migrationRequestsOf } from './migration-requests.js';

/**
 * The accounts that may have moved without a `move` event, because the nodes of the source never report one. Maps each
 * to the migrations that may have moved it.
 */
export const untrackedAccountsOf = oncePerHistory((history): ReadonlyMap<string, readonly MigrationRequest[]> => {
  const untracked = new Map<string, MigrationRequest[]>();
  const requests = migrationRequestsOf(history);
  if (requests.size === 0) return untracked;
  const { postings, migration } = history.header.spec;
  const silent = nodesNeverReporting(history, postings?.move);
  const { names, nodes } = holdersOf(history.header);
  const rolledBack = new Set(Array.from(rowsOfKind(history, 'node', migration?.rollback), (row) => txAt(history, row)));
  for (const request of requests.values()) {
    if (request.acknowledged === undefined && (request.rejected !== undefined || rolledBack.has(request.tx))) continue;
    if (!nodes[names.indexOf(request.from)]?.some((node) => silent.has(node))) continue;
    for (const account of request.accounts) untracked.getOrInsertComputed(account, () => []).push(request);
  }
  return untracked;
});

/** At event `row`, a cluster shows that it has an account. */
export interface OwnershipSign {
  row: number;
  account: string;
  group: number;
}

/**
 * Finds where the untracked accounts are seen: a cluster changes or locks one for the first time, or lists it in a dump.
 * Only clusters that a migration of the account had named by then count.
 */
export function findOwnershipSigns(history: History): OwnershipSign[] {
  const untracked = untrackedAccountsOf(history);
  if (untracked.size === 0) return [];
  const { names, ofNode } = holdersOf(history.header);
  const signs: OwnershipSign[] = [];
  const add = (row: number, account: string, node: string) => {
    const group = ofNode(node);
    const isNamed = ({ row: requested, from, to }: MigrationRequest) =>
      requested < row && (from === names[group] || to === names[group]);
    if (untracked.get(account)?.some(isNamed)) signs.push({ row, account, group });
  };
  const { post, hold } = history.header.spec.postings ?? {};
  const seen = new Set<string>();
  for (const row of Int32Array.from([post, hold].flatMap((kind) => [...rowsOfKind(history, 'node', kind)])).sort()) {
    const account = String(history.body(row).account);
    if (untracked.has(account) && addIfAbsent(seen, `${txAt(history, row)} ${account}`))
      add(row, account, nodeAt(history, row));
  }
  const { count, end, args, result, isHarness } = clientOperationsOf(history);
  for (let i = 0; i < count; i++) {
    const { accounts } = isHarness(i) && args(i).do === 'dump' ? result(i) : { accounts: [] };
    const node = Array.isArray(accounts) && accounts.length > 0 ? String(args(i).at) : '';
    for (const entry of Array.isArray(accounts) ? accounts : []) add(end[i], String(entry?.account), node);
  }
  return signs;
}
