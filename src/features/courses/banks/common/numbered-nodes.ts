/** Returns the node names n1, n2, ... up to `count`. */
export function numberedNodes(count: number): string[] {
  return Array.from({ length: count }, (_, i) => `n${i + 1}`);
}
