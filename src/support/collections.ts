/** Adds an item to a set. Returns true if it was not already there. */
export function addIfAbsent<Item>(set: Set<Item>, item: Item): boolean {
  const { size } = set;
  return set.add(item).size > size;
}

/** V8 reserves room for this many more items whenever `push` grows an array. */
const PUSH_RESERVE = 16;

/**
 * Returns the list with an item appended. Store the result, because a short list is copied. Use this for lists that exist
 * once per transaction or slot: with `push`, a list of two items takes three times the memory.
 */
export function appendCompact<Item>(list: Item[] | undefined, item: Item): Item[] {
  if (list === undefined) return [item];
  if (list.length < PUSH_RESERVE) return list.toSpliced(list.length, 0, item);
  list.push(item);
  return list;
}

/** Converts each item only when it is asked for. */
export function* mapLazily<Item, Result>(items: Iterable<Item>, convert: (item: Item) => Result): Generator<Result> {
  for (const item of items) yield convert(item);
}
