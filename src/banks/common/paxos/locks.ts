/** Exclusive locks on keys. A lock belongs to a transaction, and only that transaction can release it. */
export interface LockTable {
  /** Returns the transaction that has locked a key. */
  owner(key: string): string | undefined;
  /** Locks all of the keys or none. Keys that the transaction has already locked do not conflict. */
  acquire(tx: string, keys: readonly string[]): boolean;
  /** Whether the transaction is one of the `holders`. */
  holds(tx: string): boolean;
  /** Releases all of the transaction's locks. */
  release(tx: string): void;
  /** Returns every transaction that has acquired locks, even an empty set of them, as a refusal does. */
  holders(): string[];
}

export function createLockTable(): LockTable {
  const owners = new Map<string, string>();
  const held = new Map<string, readonly string[]>();

  return {
    owner: (key) => owners.get(key),
    acquire(tx, keys) {
      if (keys.some((key) => (owners.get(key) ?? tx) !== tx)) return false;
      for (const key of keys) owners.set(key, tx);
      held.set(tx, [...new Set([...(held.get(tx) ?? []), ...keys])]);
      return true;
    },
    holds: (tx) => held.has(tx),
    release(tx) {
      for (const key of held.get(tx) ?? []) owners.delete(key);
      held.delete(tx);
    },
    holders: () => [...held.keys()],
  };
}
