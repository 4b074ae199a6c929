import type { TransferTuple } from '../../reader/transfer-tuple.js';

/** An account with more possible balances than this is assumed to allow any. */
const MAX_BALANCES = 1000;

/** Tracks the balances that any node may have had at any moment: those that some subset of the transfers gives. */
export function createPossibleBalances(initialBalance: number) {
  const possible = new Map<string, Set<number>>();
  const balancesOf = (account: string) => possible.getOrInsertComputed(account, () => new Set([initialBalance]));

  function addChange(account: string, change: number): void {
    const balances = balancesOf(account);
    if (balances.size > MAX_BALANCES) return;
    for (const balance of [...balances]) balances.add(balance + change);
  }

  return {
    addTransfer({ from, to, amount }: TransferTuple): void {
      addChange(from, -amount);
      addChange(to, amount);
    },
    has: (account: string, balance: number) =>
      balancesOf(account).size > MAX_BALANCES || balancesOf(account).has(balance),
  };
}
