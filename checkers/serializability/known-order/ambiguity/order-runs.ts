import type { VersionIndex } from '../version-index.js';

/** By key: where its loose runs begin in the order, where it has several. */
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
 * The reading as it is if a key's loose runs come in this order, and all others as they stand: nothing is loose any more.
 *
 *     the runs 1 2, 5 and 7, of which the first is settled, with 7 before 5     1 2 7 5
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
