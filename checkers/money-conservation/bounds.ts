import type { History } from '../../src/history/history.js';
import { firstAbove } from '../../src/support/numbers.js';
import { transferOutcomesOf } from '../evidence/bank/transfer-outcomes.js';
import { balanceChangeOf, type TransferRequest, transferRequestsOf } from '../evidence/bank/transfer-requests.js';

/**
 * Bounds account balances using only client requests. Returns a function that sums an account's credits (`sign` 1) or
 * debits (`sign` -1) up to an event, and also returns the last request included. Transfers that were definitely not
 * applied are excluded. `countsFrom` returns the event from which a request counts, or undefined if it never does.
 */
export function createRunningTotals(
  history: History,
  sign: 1 | -1,
  countsFrom: (request: TransferRequest) => number | undefined,
) {
  const changes = [...transferRequestsOf(history).values()].flatMap((request) => {
    const row = transferOutcomesOf(history).get(request.tx) === 'never' ? undefined : countsFrom(request);
    if (row === undefined) return [];
    const legs = [request.account, request.to].map((account) => ({
      account,
      request,
      row,
      sum: balanceChangeOf(request, account) ?? 0,
    }));
    return legs.filter(({ sum }) => sum * sign > 0);
  });
  const byAccount = Map.groupBy(
    changes.sort((a, b) => a.row - b.row),
    ({ account }) => account,
  );
  const rows = new Map([...byAccount].map(([account, all]) => [account, all.map(({ row }) => row)]));
  for (const all of byAccount.values()) for (let k = 1; k < all.length; k++) all[k].sum += all[k - 1].sum;
  return (account: string, row: number): { sum: number; request?: TransferRequest } =>
    byAccount.get(account)?.[firstAbove(rows.get(account) ?? [], row) - 1] ?? { sum: 0 };
}
