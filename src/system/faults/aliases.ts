/** The nodes that the aliases of `until` steps stand for. They are known only while the scenario runs. */
export type NodeAliases = ReadonlyMap<string, string>;

/**
 * Returns a copy of `value` in which every alias is replaced by its node. Any string can be looked up safely, because
 * validation rejects an alias that has another meaning in the scenario.
 */
export function replaceAliases<T>(value: T, aliases: NodeAliases): T {
  if (aliases.size === 0) return value;
  if (typeof value === 'string') return (aliases.get(value) ?? value) as T;
  if (Array.isArray(value)) return value.map((item) => replaceAliases(item, aliases)) as T;
  if (typeof value !== 'object' || value === null) return value;
  return Object.fromEntries(Object.entries(value).map(([key, item]) => [key, replaceAliases(item, aliases)])) as T;
}
