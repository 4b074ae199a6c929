import type { GenerationContext } from '../../../system/clients/operation.js';
import { generatorState } from './generator-state.js';

/** The keys of a workload that writes unique values. A few are in use at a time, and each takes only so many writes. */

export const KEY_POOL_DEFAULTS = { keyCount: 10, maxWritesPerKey: 16 };

export const KEY_POOL_FIELDS = {
  keyCount: countSchema('The number of keys in use at a time.', KEY_POOL_DEFAULTS.keyCount, 1_000_000),
  maxWritesPerKey: countSchema(
    'The writes after which a new key replaces a key.',
    KEY_POOL_DEFAULTS.maxWritesPerKey,
    1e9,
  ),
};

export function countSchema(description: string, value: number, maximum: number): object {
  return { description, type: 'integer', minimum: 1, maximum, default: value };
}

export function keysInUse(context: GenerationContext): number[] {
  return poolOf(context).slots.map(({ key }) => key);
}

export function drawKey(context: GenerationContext, purpose: string): number {
  return drawSlot(context, purpose).key;
}

/** Returns a key and its next value. Values count from 1 for each key. */
export function drawWrite(context: GenerationContext, purpose: string): { key: number; value: number } {
  const pool = poolOf(context);
  const slot = drawSlot(context, purpose);
  if (slot.writes === pool.maxWritesPerKey) Object.assign(slot, { key: pool.nextKey++, writes: 0 });
  return { key: slot.key, value: ++slot.writes };
}

function poolOf(context: GenerationContext) {
  return generatorState(context, 'keys', () => {
    const { keyCount, maxWritesPerKey } = { ...KEY_POOL_DEFAULTS, ...context.config };
    const slots = Array.from({ length: keyCount }, (_, key) => ({ key, writes: 0 }));
    return { slots, nextKey: keyCount, maxWritesPerKey };
  });
}

/** Each slot is about twice as likely as the one before. */
function drawSlot(context: GenerationContext, purpose: string) {
  const { slots } = poolOf(context);
  let index = slots.length - 1;
  for (let random = context.draw(purpose); random < 0.5 && index > 0; random *= 2) index--;
  return slots[index]!;
}
