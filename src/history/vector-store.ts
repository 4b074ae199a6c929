/**
 * A pool of reference-counted vectors of equal width. For speed, callers read `data` directly, starting at
 * `slot * width`. `put` may replace `data` with a larger array.
 */
export interface VectorStore<Vector extends Int32Array | Float64Array> {
  data: Vector;
  /** Copies a vector from `source`, starting at `start`, and returns its slot. It is freed after `uses` releases. */
  put(source: ArrayLike<number>, start: number, uses: number): number;
  /** Decrements the slot's reference count. */
  release(slot: number): void;
}

/** `allocate` returns a zeroed array of the given length. */
export function createVectorStore<Vector extends Int32Array | Float64Array>(
  width: number,
  allocate: (length: number) => Vector,
): VectorStore<Vector> {
  let uses = new Int32Array(64);
  let slotCount = 0;
  const free: number[] = [];
  const store: VectorStore<Vector> = {
    data: allocate(width * 64),
    put(source, start, count) {
      const slot = free.pop() ?? slotCount++;
      if (slot === uses.length) grow();
      const { data } = store;
      const to = slot * width;
      for (let k = 0; k < width; k++) data[to + k] = source[start + k]!;
      uses[slot] = count;
      return slot;
    },
    release(slot) {
      uses[slot]!--;
      if (uses[slot] === 0) free.push(slot);
    },
  };

  function grow(): void {
    const larger = allocate(store.data.length * 2);
    larger.set(store.data);
    store.data = larger;
    const largerUses = new Int32Array(uses.length * 2);
    largerUses.set(uses);
    uses = largerUses;
  }

  return store;
}
