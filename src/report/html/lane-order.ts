/** Returns a comparator that sorts clients before nodes, and each kind by name. */
export function clientsFirst(nodes: readonly string[]): (a: string, b: string) => number {
  const isNode = new Set(nodes);
  const collator = new Intl.Collator('en', { numeric: true });
  return (a, b) => Number(isNode.has(a)) - Number(isNode.has(b)) || collator.compare(a, b);
}

/** The search visits every subset of the lanes. */
const MAX_REORDERED_LANES = 12;

/**
 * Orders lanes so that the arrows cross as few other lanes as possible. Of equally good orders, it returns the one that
 * keeps the given order longest.
 */
export function untangleLanes(lanes: readonly string[], arrows: readonly { from: string; to: string }[]): string[] {
  if (lanes.length > MAX_REORDERED_LANES) return [...lanes];
  const ends = arrows.map(({ from, to }) => (1 << lanes.indexOf(from)) | (1 << lanes.indexOf(to)));
  const all = (1 << lanes.length) - 1;
  // An arrow spans a gap between two lanes if exactly one of its ends is left of it, however those lanes are ordered.
  // So `cost[placed]`, the fewest gaps spanned from there on, depends only on the set of lanes placed so far.
  const cost = new Int32Array(all + 1);
  const next = new Int8Array(all + 1);
  for (let placed = all - 1; placed >= 0; placed--) {
    let best = Infinity;
    for (let lane = 0; lane < lanes.length; lane++) {
      const extended = placed | (1 << lane);
      if (extended !== placed && cost[extended]! < best) [best, next[placed]] = [cost[extended]!, lane];
    }
    cost[placed] = best + ends.filter((both) => (both & placed) !== 0 && (both & placed) !== both).length;
  }
  const order: string[] = [];
  for (let placed = 0; placed !== all; placed |= 1 << next[placed]!) order.push(lanes[next[placed]!]!);
  return order;
}
