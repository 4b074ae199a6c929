import { accountsOfCommand, type BankLayout, clusterIndexOf } from './bank-layout.js';
import type { InputCommand } from './input-parser.js';

export type InputOperation = Extract<InputCommand, { kind: 'transfer' | 'read' }>;

/**
 * A run in which a kind of operation never succeeds has the verdict unknown, because a dead system looks the same. An
 * input may rule out success on purpose, for lack of a quorum or of funds. This follows a run's operations, and chooses
 * one more of each such kind, which must succeed once all nodes are connected again.
 */
export function createProbePlanner(bank: BankLayout) {
  const balances = new Map<string, number>();
  const used = new Set<string>();
  /** The accounts that a transfer without a quorum may keep locked. */
  const blocked = new Set<string>();
  /** For each kind of operation, the last one requested, and whether any could succeed. */
  const kinds = new Map<string, { operation: InputOperation; canSucceed: boolean }>();
  const { items } = bank.config;
  const balanceOf = (account: string) => balances.get(account) ?? bank.initialBalance;
  const crosses = (from: string, to: string) => clusterIndexOf(from, bank) !== clusterIndexOf(to, bank);

  function kindOf(operation: InputOperation): string {
    if (operation.kind === 'read') return operation.mode;
    return crosses(operation.from, operation.to) ? 'cross-cluster' : 'local';
  }

  function tryApply(operation: InputOperation): boolean {
    if (operation.kind === 'read') return true;
    const { from, to, amount } = operation;
    if (from === to || amount <= 0 || amount > balanceOf(from)) return false;
    balances.set(from, balanceOf(from) - amount).set(to, balanceOf(to) + amount);
    return true;
  }

  /** Prefers an account that the input does not use, because a queued transfer may still empty the others. */
  function takeAccount(fits: (account: string) => boolean): string | undefined {
    const candidates = Array.from({ length: items }, (_, i) => String(i + 1)).filter(fits);
    const account = candidates.find((candidate) => !used.has(candidate)) ?? candidates[0];
    if (account !== undefined) used.add(account);
    return account;
  }

  function transferProbe(isCrossCluster: boolean, line: number): InputOperation[] {
    const from = takeAccount((account) => balanceOf(account) > 0);
    const to = from && takeAccount((account) => account !== from && crosses(from, account) === isCrossCluster);
    return from && to ? [{ kind: 'transfer', from, to, amount: 1, line }] : [];
  }

  return {
    observe(operation: InputOperation, isReachable: boolean): void {
      const accounts = accountsOfCommand(operation);
      const isUsable = (account: string) => Number(account) >= 1 && Number(account) <= items && !blocked.has(account);
      const succeeds = isReachable && accounts.every(isUsable) && tryApply(operation);
      for (const account of accounts) {
        used.add(account);
        if (!isReachable && operation.kind === 'transfer') blocked.add(account);
      }
      const kind = kindOf(operation);
      kinds.set(kind, { operation, canSucceed: succeeds || kinds.get(kind)?.canSucceed === true });
    },
    plan(line: number): InputOperation[] {
      if (kinds.size === 0) return transferProbe(false, line);
      return [...kinds].flatMap(([kind, { operation, canSucceed }]) => {
        if (canSucceed) return [];
        return operation.kind === 'read' ? [{ ...operation, account: '1' }] : transferProbe(kind !== 'local', line);
      });
    },
  };
}
