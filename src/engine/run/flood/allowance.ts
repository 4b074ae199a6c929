/** A token bucket with savings beside it. Every limit on what nodes and members may send is one of these. */
export interface Allowance {
  /** Fills the bucket, up to its capacity. A quiet period must not pay for a later flood. */
  refill(amount: number): void;
  /** Adds to the savings, which never expire, and are spent only while the bucket is empty. */
  grant(amount: number): void;
  /** Returns false if the allowance is exceeded. */
  spend(amount: number): boolean;
  /** Returns whether more than half of the bucket is spent. */
  isLow(): boolean;
}

export function createAllowance(capacity: number): Allowance {
  let level = capacity;
  let savings = 0;
  return {
    refill(amount) {
      level = Math.min(capacity, level + amount);
    },
    grant(amount) {
      savings += amount;
    },
    spend(amount) {
      savings -= Math.max(0, amount - level);
      level = Math.max(0, level - amount);
      return savings >= 0;
    },
    isLow: () => level < capacity / 2,
  };
}
