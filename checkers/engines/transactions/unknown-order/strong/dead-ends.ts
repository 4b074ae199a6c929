import type { SearchBudget } from '../../../../base/search-budget.js';

/**
 * Remembers the sets of scheduled points that led to a dead end. It stores whole sets, so a hash collision cannot cause
 * an error.
 */
export interface DeadEndSet {
  /** Adds a point to the current set, or removes it. */
  toggle(point: number): void;
  /** Whether the current set is a known dead end. */
  has(): boolean;
  /** Records the current set as a dead end. If memory is full, it does nothing, and the search takes longer. */
  add(): void;
}

/**
 * A set is stored as a bitmap without its leading all-ones words and its trailing zero words. Points are scheduled
 * roughly in numerical order, so the remainder is small however many are scheduled.
 *
 *     a, b, c was a dead end     b, a, c is skipped, because it schedules the same set
 */
export function createDeadEndSet(points: number, budget: SearchBudget): DeadEndSet {
  const current = new Int32Array(((points + 31) >>> 5) + 1);
  // All words before `low` are all ones, and all words from `high` on are zero.
  let low = 0;
  let high = 0;
  let hash = 0;
  let count = 0;
  let end = 0;
  let storage = new Int32Array(1024);
  // Three numbers per stored set: its hash, its offset in `storage`, and its `low`.
  let states = new Int32Array(3 * 64);
  let table = new Int32Array(128);

  return {
    toggle(point) {
      const word = point >>> 5;
      current[word]! ^= 1 << (point & 31);
      if (word < low) low = word;
      if (word >= high) high = word + 1;
      hash ^= mix(point + 1);
    },
    has() {
      if (count === 0) return false;
      trim();
      return table[slotOf()]! > 0;
    },
    add() {
      trim();
      const slot = slotOf();
      if (table[slot]! > 0) return;
      const words = high - low;
      while (end + words > storage.length) {
        if (storage.length * 2 > budget.cells) return;
        storage = grow(storage);
      }
      if (count * 3 + 6 > states.length) states = grow(states);
      states.set([hash, end, low], count * 3);
      storage.set(current.subarray(low, high), end);
      end += words;
      states[++count * 3 + 1] = end;
      table[slot] = count;
      if (count * 2 > table.length) rehash();
    },
  };

  function trim(): void {
    while (low < high && current[low] === -1) low++;
    while (high > low && current[high - 1] === 0) high--;
  }

  function slotOf(): number {
    const mask = table.length - 1;
    for (let slot = mix(hash) & mask; ; slot = (slot + 1) & mask) {
      const state = table[slot]! - 1;
      if (state < 0 || (states[state * 3] === hash && matchesCurrent(state))) return slot;
    }
  }

  function matchesCurrent(state: number): boolean {
    const begin = states[state * 3 + 1]!;
    if (states[state * 3 + 2] !== low || states[state * 3 + 4]! - begin !== high - low) return false;
    for (let i = low, at = begin; i < high; i++, at++) if (storage[at] !== current[i]) return false;
    return true;
  }

  function rehash(): void {
    const old = table;
    table = new Int32Array(old.length * 2);
    const mask = table.length - 1;
    for (const state of old) {
      if (state === 0) continue;
      let slot = mix(states[(state - 1) * 3]!) & mask;
      while (table[slot]! > 0) slot = (slot + 1) & mask;
      table[slot] = state;
    }
  }
}

function grow(column: Int32Array): Int32Array<ArrayBuffer> {
  const grown = new Int32Array(column.length * 2);
  grown.set(column);
  return grown;
}

function mix(x: number): number {
  let h = Math.imul(x ^ (x >>> 16), 0x85ebca6b);
  h = Math.imul(h ^ (h >>> 13), 0xc2b2ae35);
  return h ^ (h >>> 16);
}
