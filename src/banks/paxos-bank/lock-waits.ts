import type { NodeContext, Timer } from '../../hosts/node-api/program.js';

/**
 * Lets transfers wait at the leader for their locks. A transfer takes its accounts in numeric order, and keeps the first while it
 * waits for the second, so no cycle forms within a cluster. The time limit breaks a cycle between clusters.
 *
 * These locks only decide whose turn it is. Those of the log protect the accounts, so a wait need not survive its leader.
 */
export interface LockWaits {
  /** After `waiting`, `retry` is called once. It must check the request anew, and then gets one of the other answers. */
  acquire(tx: string, accounts: readonly string[], retry: () => void): 'ready' | 'waiting' | 'expired';
  /** Call this when the log is about to release locks. */
  wake(): void;
}

interface LockWaitPorts extends Pick<NodeContext, 'after'> {
  isLocked(account: string): boolean;
  /** Whether the transfer already has its locks, or an outcome. */
  hasBegun(tx: string): boolean;
}

interface LockWait {
  accounts: readonly string[];
  retries: (() => void)[];
  timer: Timer;
  isExpired: boolean;
}

export function createLockWaits(limitMs: number, { after, isLocked, hasBegun }: LockWaitPorts): LockWaits {
  /** By tx, oldest first. */
  const waits = new Map<string, LockWait>();
  const owners = new Map<string, string>();

  function takeInOrder(tx: string, accounts: readonly string[]): boolean {
    if (hasBegun(tx)) return true;
    for (const account of accounts.toSorted((a, b) => Number(a) - Number(b))) {
      if (isLocked(account) || (owners.get(account) ?? tx) !== tx) return false;
      owners.set(account, tx);
    }
    return true;
  }

  function release(tx: string): void {
    for (const [account, owner] of owners) if (owner === tx) owners.delete(account);
  }

  function resume(): void {
    for (const [tx, wait] of waits) {
      if (!takeInOrder(tx, wait.accounts) && !wait.isExpired) continue;
      wait.timer.cancel();
      // A retry may name other accounts after a migration, and must not join a wait that is over.
      wait.isExpired = true;
      for (const retry of wait.retries) retry();
      waits.delete(tx);
      release(tx);
      wake();
    }
  }

  function wake(): void {
    if (waits.size > 0) after(0, resume);
  }

  function expire(tx: string): void {
    waits.get(tx)!.isExpired = true;
    resume();
  }

  return {
    wake,
    acquire(tx, accounts, retry) {
      if (limitMs === 0) return 'ready';
      if (takeInOrder(tx, accounts)) {
        release(tx);
        return 'ready';
      }
      const wait = waits.get(tx) ?? {
        accounts,
        retries: [],
        timer: after(limitMs, () => expire(tx)),
        isExpired: false,
      };
      if (wait.isExpired) return 'expired';
      wait.retries.push(retry);
      waits.set(tx, wait);
      return 'waiting';
    },
  };
}
