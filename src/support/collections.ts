/** Returns the value for `key`, creating and storing it first if the map has none. */
export function getOrCreate<Key, Value>(
  map: { get(key: Key): Value | undefined; set(key: Key, value: Value): unknown },
  key: Key,
  create: () => Value,
): Value {
  let value = map.get(key);
  if (value === undefined) map.set(key, (value = create()));
  return value;
}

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

/** Groups items by key, preserving their order within each group. */
export function groupByKey<Item, Key>(items: Iterable<Item>, keyOf: (item: Item) => Key): ReadonlyMap<Key, Item[]> {
  const groups = new Map<Key, Item[]>();
  for (const item of items) getOrCreate(groups, keyOf(item), () => []).push(item);
  return groups;
}

/** Converts each item only when it is asked for. */
export function* mapLazily<Item, Result>(items: Iterable<Item>, convert: (item: Item) => Result): Generator<Result> {
  for (const item of items) yield convert(item);
}
