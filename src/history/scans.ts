import { canonicalJson } from './json/exact-json.js';
import { isFieldMap, readFieldPath } from './rename.js';

type Fields = Record<string, unknown>;

/**
 * Returns the keys that a `scan` reads, given the arguments of all operations. A key that none of them names shows nothing about
 * them. In a map, the key 1 is the text "1", so a store that has both cannot tell them apart there.
 */
export function listScannedKeys(requests: Iterable<Fields>): unknown[] {
  const named = Iterator.from(requests).flatMap(({ key, ops }) =>
    Array.isArray(ops) ? ops.map((access) => access?.[1]) : [key],
  );
  const scalars = new Set(named.filter((key) => key !== undefined && typeof key !== 'object'));
  return [...Map.groupBy(scalars, String).values()].flatMap((alike) => (alike.length === 1 ? alike : []));
}

/** Returns the value of each key in the result of a `scan`, or undefined if it has no `values`. A missing key has the value null. */
export function readScannedValues(
  { values }: Fields,
  keys: readonly unknown[],
): [key: unknown, value: unknown][] | undefined {
  if (!isFieldMap(values)) return undefined;
  return keys.map((key) => [key, readFieldPath(values, [String(key)]) ?? null]);
}

/** Returns two entries of a list `[{key, value}]` that give one key different values. */
export function findConflictingEntries(entries: readonly Fields[]): [Fields, Fields] | undefined {
  const firstByKey = new Map<string, Fields>();
  for (const entry of entries) {
    const first = firstByKey.getOrInsert(canonicalJson(entry.key), entry);
    if (first !== entry && canonicalJson(first.value) !== canonicalJson(entry.value)) return [first, entry];
  }
  return undefined;
}

/** Many stores list their contents as `[{key, value}]`. A list that no map can represent stays a list, which no check accepts. */
export function withValueTable(fields: Fields): Fields {
  const { values } = fields;
  if (!Array.isArray(values) || !values.every((entry) => entry?.key !== undefined && 'value' in entry)) return fields;
  if (findConflictingEntries(values) !== undefined) return fields;
  return { ...fields, values: Object.fromEntries(values.map(({ key, value }) => [key, value])) };
}
