import type { VersionIndex } from '../version-index.js';

/** For each key with several unordered runs: the positions in `order` at which the runs start. */
export function unorderedRunStarts({ first, orderedEnd, run, transactions }: VersionIndex): Map<number, number[]> {
  const byKey = new Map<number, number[]>();
  for (let k = 0; k < transactions.keys; k++) {
    if (first[k + 1]! - orderedEnd[k]! < 2) continue;
    const starts: number[] = [];
    for (let i = orderedEnd[k]!; i < first[k + 1]!; i++) if (run[i] === i) starts.push(i);
    if (starts.length > 1) byKey.set(k, starts);
  }
  return byKey;
}

/**
 * Returns an index in which every key's versions are totally ordered. The runs of the keys in `starts` are arranged in
 * the given order, and those of other keys stay as they are.
 *
 *     ordered prefix 1 2, unordered runs 5 and 7, with 7 before 5     1 2 7 5
 */
export function withRunOrder(index: VersionIndex, starts: ReadonlyMap<number, readonly number[]>): VersionIndex {
  const { first, transactions } = index;
  const order = index.order.slice();
  const run = index.run.slice();
  const position = index.position.slice();
  for (const [k, runs] of starts) {
    let at = index.orderedEnd[k]!;
    for (const start of runs) {
      for (let i = start; i < first[k + 1]! && index.run[i] === start; i++) order[at++] = index.order[i]!;
    }
    for (let i = index.orderedEnd[k]!; i < at; i++) position[order[i]!] = i;
  }
  for (let k = 0; k < transactions.keys; k++) run.fill(first[k]!, first[k]!, first[k + 1]!);
  return { ...index, order, run, position, orderedEnd: first.slice(1), ambiguity: '' };
}
