/** A growable column. Unlike an array, it gives the garbage collector no work. */
export function createIntegerList() {
  let items = new Int32Array(16);
  let size = 0;
  return {
    /** Returns the index of the new item. */
    push(item: number): number {
      if (size === items.length) {
        const grown = new Int32Array(2 * size);
        grown.set(items);
        items = grown;
      }
      items[size] = item;
      return size++;
    },
    at: (index: number) => items[index],
    set(index: number, item: number): void {
      items[index] = item;
    },
    size: () => size,
    done: () => items.subarray(0, size),
  };
}

/** The members of group g are `members[first[g] .. first[g + 1])`. */
export interface Buckets {
  first: Int32Array;
  members: Int32Array;
}

/** Sorts the indexes of `groupOf` by group, in linear time. They keep their order, or that of `order`. A negative group is left out. */
export function sortIntoBuckets(groupOf: Int32Array, groups: number, order?: Int32Array): Buckets {
  const first = new Int32Array(groups + 1);
  for (let i = 0; i < groupOf.length; i++) if (groupOf[i] >= 0) first[groupOf[i] + 1]++;
  for (let group = 0; group < groups; group++) first[group + 1] += first[group];
  const next = first.slice(0, groups);
  const members = new Int32Array(first[groups]);
  for (let i = 0; i < (order ?? groupOf).length; i++) {
    const index = order === undefined ? i : order[i];
    if (groupOf[index] >= 0) members[next[groupOf[index]]++] = index;
  }
  return { first, members };
}

/** Returns the first index in [low, high) whose item exceeds `limit`, or `high`. That range must be ascending. */
export function firstAboveIn(items: ArrayLike<number>, low: number, high: number, limit: number): number {
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (items[middle] <= limit) low = middle + 1;
    else high = middle;
  }
  return low;
}
