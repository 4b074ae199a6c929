/** Locks on items, each owned by a transaction: nobody else can free it. */
export interface Locks {
  /** Who holds an item. */
  owner(item: string): string | undefined;
  /** Takes all of the items for a transaction, or none; what it holds already is its own. */
  take(tx: string, items: readonly string[]): boolean;
  /** Whether a transaction holds anything. */
  holds(tx: string): boolean;
  /** Frees whatever the transaction holds. */
  free(tx: string): void;
  /** All transactions that have taken something, be it no item at all, as a refusal does. */
  holders(): string[];
}

export function createLocks(): Locks {
  const owners = new Map<string, string>();
  const held = new Map<string, readonly string[]>();

  return {
    owner: (item) => owners.get(item),
    take(tx, items) {
      if (items.some((item) => (owners.get(item) ?? tx) !== tx)) return false;
      for (const item of items) owners.set(item, tx);
      held.set(tx, [...new Set([...(held.get(tx) ?? []), ...items])]);
      return true;
    },
    holds: (tx) => held.has(tx),
    free(tx) {
      for (const item of held.get(tx) ?? []) owners.delete(item);
      held.delete(tx);
    },
    holders: () => [...held.keys()],
  };
}
