import type { History } from '../../src/history/history.js';
import { fatesOf } from '../evidence/fates.js';
import { grouped } from '../evidence/kept.js';
import { firstAbove } from '../evidence/numbers.js';
import { changeOf, type Order, ordersOf } from '../evidence/orders.js';

/**
 * What an account can hold by orders alone, whatever nodes tell of it. Answers what its credits (`sign` 1) or debits (-1) come to
 * that may have been carried out and count by a row, and the last of them; `from` says when an order begins to count, if ever.
 */
export function createSums(history: History, sign: 1 | -1, from: (order: Order) => number | undefined) {
  const changes = [...ordersOf(history).values()].flatMap((order) => {
    const row = fatesOf(history).get(order.tx) === 'never' ? undefined : from(order);
    if (row === undefined) return [];
    const both = [order.account, order.to].map((account) => ({
      account,
      order,
      row,
      sum: changeOf(order, account) ?? 0,
    }));
    return both.filter(({ sum }) => sum * sign > 0);
  });
  const byAccount = grouped(
    changes.sort((a, b) => a.row - b.row),
    ({ account }) => account,
  );
  const rows = new Map([...byAccount].map(([account, all]) => [account, all.map(({ row }) => row)]));
  for (const all of byAccount.values()) for (let k = 1; k < all.length; k++) all[k].sum += all[k - 1].sum;
  return (account: string, row: number): { sum: number; order?: Order } =>
    byAccount.get(account)?.[firstAbove(rows.get(account) ?? [], row) - 1] ?? { sum: 0 };
}
