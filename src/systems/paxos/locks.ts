/** Locks on items, each owned by a transaction: nobody else can free it. */
export interface LockTable {
  /** Who holds an item. */
  owner(key: string): string | undefined;
  /** Takes all of the items for a transaction, or none; what it holds already is its own. */
  acquire(tx: string, keys: readonly string[]): boolean;
  /** Whether a transaction holds anything. */
  holds(tx: string): boolean;
  /** Frees whatever the transaction holds. */
  release(tx: string): void;
  /** All transactions that have taken something, be it no item at all, as a refusal does. */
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
