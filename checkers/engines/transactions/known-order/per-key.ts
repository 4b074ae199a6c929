/**
 * Stores one number per key for the current transaction. `get` returns -1 if the entry was set for another transaction.
 */
export interface PerKeyScratch {
  get(key: number, transaction: number): number;
  set(key: number, transaction: number, operation: number): void;
}

export function createPerKeyScratch(keys: number): PerKeyScratch {
  const stamp = new Int32Array(keys).fill(-1);
  const last = new Int32Array(keys);
  return {
    get: (key, transaction) => (stamp[key] === transaction ? last[key]! : -1),
    set(key, transaction, operation) {
      stamp[key] = transaction;
      last[key] = operation;
    },
  };
}
