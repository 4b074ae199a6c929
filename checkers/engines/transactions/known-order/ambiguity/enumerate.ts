import type { VersionIndex } from '../version-index.js';

/**
 * Enumerates the assignments of orphan versions to indeterminate writes of the same key. Returns undefined if there are
 * more than `limit`.
 *
 *     versions 1 and 2 have no writer, and a and b are candidates     {1: a, 2: b} and {1: b, 2: a}
 */
export function enumerateWriterAssignments(
  { orphans, writer }: VersionIndex,
  limit: number,
): Iterable<Map<number, number>> | undefined {
  const keysWithOrphans = [...(orphans?.versions ?? [])].flatMap(([k, versions]) => {
    const unassigned = versions.filter((v) => writer[v]! < 0);
    return unassigned.length === 0 ? [] : [{ unassigned, candidates: orphans!.candidates.get(k) ?? [] }];
  });
  const choices: number[][][] = [];
  let count = 1;
  for (const { unassigned, candidates } of keysWithOrphans) {
    for (let i = 0; i < unassigned.length; i++) count *= Math.max(0, candidates.length - i);
    if (count > limit) return undefined;
    choices.push(arrangements(candidates, unassigned.length));
  }
  return products(choices, (chosen) => {
    return new Map(
      keysWithOrphans.flatMap(({ unassigned }, i) => unassigned.map((v, n) => [v, chosen[i]![n]!] as const)),
    );
  });
}

/** Enumerates the orders of each key's unordered runs. Returns undefined if there are more than `limit`. */
export function enumerateRunOrders(
  starts: ReadonlyMap<number, readonly number[]>,
  limit: number,
): Iterable<Map<number, readonly number[]>> | undefined {
  let count = 1;
  for (const runs of starts.values()) {
    for (let i = 2; i <= runs.length; i++) count *= i;
    if (count > limit) return undefined;
  }
  const keys = [...starts.keys()];
  const choices = [...starts.values()].map((runs) => arrangements(runs, runs.length));
  return products(choices, (chosen) => new Map(keys.map((k, i) => [k, chosen[i]!])));
}

/** All ordered selections of `length` items. */
function arrangements(items: readonly number[], length: number): number[][] {
  if (length === 0) return [[]];
  return items.flatMap((item, i) => arrangements(items.toSpliced(i, 1), length - 1).map((rest) => [item, ...rest]));
}

/** Yields `make` of each element of the Cartesian product. */
function* products<T, R>(choices: readonly T[][], make: (chosen: T[]) => R): Generator<R> {
  const at = choices.map(() => 0);
  if (choices.some((all) => all.length === 0)) return;
  for (;;) {
    yield make(choices.map((all, i) => all[at[i]!]!));
    let i = 0;
    while (i < at.length && ++at[i]! === choices[i]!.length) at[i++] = 0;
    if (i === at.length) return;
  }
}
