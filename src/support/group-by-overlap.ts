/** Groups items that share a name, directly or transitively. Groups and items keep their order of first appearance. */
export function groupByOverlap<T>(
  items: readonly T[],
  namesOf: (item: T) => readonly string[],
): { names: string[]; items: T[] }[] {
  const parents = new Map<string, string>();
  const findRoot = (name: string): string => {
    let root = name;
    for (let next = parents.get(root); next !== undefined && next !== root; next = parents.get(root)) root = next;
    parents.set(name, root);
    return root;
  };
  for (const item of items) {
    const [first, ...others] = namesOf(item);
    if (first === undefined) continue;
    const root = findRoot(first);
    for (const other of others) parents.set(findRoot(other), root);
  }
  const groups = new Map<string, { names: string[]; items: T[] }>();
  for (const name of parents.keys()) {
    const root = findRoot(name);
    if (!groups.has(root)) groups.set(root, { names: [], items: [] });
    groups.get(root)!.names.push(name);
  }
  for (const item of items) {
    const [first] = namesOf(item);
    if (first !== undefined) groups.get(findRoot(first))!.items.push(item);
  }
  return [...groups.values()];
}
