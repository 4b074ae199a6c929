/**
 * Counts distinct delivery orders in bounded memory. The count is exact up to the capacity. Beyond it, only one hash in
 * 2^level is kept, chosen by its value. The result is therefore the same however the hashes were ordered or split.
 */
export interface OrderSample {
  hashes: Set<number>;
  level: number;
}

const MAX_SAMPLED_ORDERS = 1_000_000;

/** Adds hashes to a sample. `level` is that of the sample that they come from, or 0 if they are complete. */
export function addToOrderSample(
  sample: OrderSample,
  hashes: readonly number[],
  level = 0,
  capacity = MAX_SAMPLED_ORDERS,
): void {
  if (level > sample.level) raiseLevel(sample, level);
  for (const hash of hashes) {
    if (isSampled(hash, sample.level)) sample.hashes.add(hash);
    while (sample.hashes.size > capacity) raiseLevel(sample, sample.level + 1);
  }
}

export function countSampledOrders({ hashes, level }: OrderSample): number {
  return hashes.size * 2 ** level;
}

function raiseLevel(sample: OrderSample, level: number): void {
  sample.level = level;
  for (const hash of sample.hashes) if (!isSampled(hash, level)) sample.hashes.delete(hash);
}

/** The multiplication spreads every bit of the hash into the leading ones. */
function isSampled(hash: number, level: number): boolean {
  return Math.clz32(Math.imul(hash, 0x9e3779b1)) >= level;
}
