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

/** `factor` is `limits.traffic`. It multiplies the capacity, and all that is added. */
export function createAllowance(capacity: number, factor: number): Allowance {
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
      savings -= Math.max(0, amount / factor - level);
      level = Math.max(0, level - amount / factor);
      return savings >= 0;
    },
    isLow: () => level < capacity / 2,
  };
}

/** Formats the reason for aborting a run that has exceeded an allowance. `traffic` says who sent what. */
export function formatFlood(traffic: string, factor: number): string {
  const setting = `set "limits: {traffic: ${10 * factor}}" in the scenario or the system file`;
  return `the traffic exceeded Touchstone's limit: ${traffic}. If that much is intended, ${setting}. Otherwise look for a message that is answered, forwarded or repeated without a pause`;
}
