import { INITIAL_VERSION, MICRO_OP, type Transactions } from '../../../../src/history/transactions/model.js';
import type { DirectAnomaly } from '../result.js';
import type { VersionIndex } from './version-index.js';

/** What is known about the versions before they are ordered. */
interface VersionFacts {
  committed: Uint8Array;
  owner: Int32Array;
  writer: Int32Array;
  /** For each reported version, a micro-operation that observed it, or -1. */
  seenBy: Int32Array;
  /** The number of versions that were written but that the log never mentions. */
  unreportedVersions: number;
}

/**
 * Links versions into runs by following which one replaced which. Each key's run from the initial state comes first
 * (see VersionIndex).
 *
 *     1 replaced the initial state, 2 replaced 1, 5 replaced 4     ordered prefix 1 2, unordered run 4 5
 *     2 replaced 1, and 3 replaced 1                               lost-update
 *     2 replaced 3, and 3 replaced 2                               incompatible-order
 */
export function linkVersionChains(
  transactions: Transactions,
  { committed, owner, writer, seenBy, unreportedVersions }: VersionFacts,
  anomalies: DirectAnomaly[],
): Pick<VersionIndex, 'order' | 'first' | 'orderedEnd' | 'run' | 'position' | 'ambiguity'> {
  const { micro, key, keys, keyOf, version, versions: reportedVersions } = transactions;
  const replaced = transactions.replaced!;
  const versions = reportedVersions + unreportedVersions;
  const keyAt = (v: number) => (v < reportedVersions ? keyOf[v]! : key[writer[v]!]!);
  const exists = (v: number) =>
    v >= reportedVersions || seenBy[v]! >= 0 || (writer[v]! >= 0 && committed[owner[writer[v]!]!] === 1);

  /** `next`, by version, is its successor. `start`, by key, is the version that replaced the initial state. */
  const next = new Int32Array(versions).fill(-1);
  const start = new Int32Array(keys).fill(-1);
  const hasPredecessor = new Uint8Array(versions);
  for (let op = 0; op < micro.length; op++) {
    const v = version[op]!;
    const old = replaced[op]!;
    if (micro[op] !== MICRO_OP.write || v < 0 || old < INITIAL_VERSION || writer[v] !== op || !exists(v)) continue;
    // The version that an aborted write claims to have replaced need not exist.
    if (old >= 0 && !exists(old)) continue;
    if (old === v) {
      const description = `replaced version ${transactions.valueName(v)} with itself`;
      anomalies.push({ rule: 'incompatible-order', operations: [op], description });
      continue;
    }
    const competing = old === INITIAL_VERSION ? start[key[op]!]! : next[old]!;
    if (competing >= 0) {
      anomalies.push(forkAnomaly(op, writer[competing]!, old));
      continue;
    }
    if (old === INITIAL_VERSION) start[key[op]!] = v;
    else next[old] = v;
    hasPredecessor[v] = 1;
  }

  function forkAnomaly(op: number, competing: number, old: number): DirectAnomaly {
    const replacedName = old === INITIAL_VERSION ? 'the initial state' : `version ${transactions.valueName(old)}`;
    return {
      rule: 'lost-update',
      operations: [competing, op],
      description: `replaced ${replacedName}, which another write also replaced`,
    };
  }

  // Count the versions, then lay out the run from the initial state, followed by the others in order of observation.
  const first = new Int32Array(keys + 1);
  for (let v = 0; v < versions; v++) if (exists(v)) first[keyAt(v) + 1]!++;
  for (let k = 0; k < keys; k++) first[k + 1]! += first[k]!;
  const order = new Int32Array(first[keys]!);
  const run = new Int32Array(first[keys]!);
  const position = new Int32Array(versions).fill(-1);
  const end = first.slice(0, keys);
  const runs = new Int32Array(keys);
  const layOut = (from: number) => {
    const k = keyAt(from);
    const begin = end[k]!;
    for (let v = from; v >= 0 && position[v]! < 0; v = next[v]!) {
      position[v] = end[k]!;
      run[end[k]!] = begin;
      order[end[k]!++] = v;
    }
  };
  for (let k = 0; k < keys; k++) if (start[k]! >= 0) layOut(start[k]!);
  const orderedEnd = end.slice();
  const starts: number[] = [];
  for (let v = 0; v < versions; v++) if (exists(v) && hasPredecessor[v] === 0 && position[v]! < 0) starts.push(v);
  // Micro-operations are numbered in order of completion. Unreported versions come last.
  const firstObserver = (v: number) =>
    v >= reportedVersions ? micro.length : seenBy[v]! >= 0 ? seenBy[v]! : writer[v]!;
  starts.sort((a, b) => firstObserver(a) - firstObserver(b) || a - b);
  for (const v of starts) {
    runs[keyAt(v)]!++;
    layOut(v);
  }
  for (let v = 0; v < versions; v++) {
    if (!exists(v) || position[v]! >= 0) continue;
    const operations = [writer[v]!];
    for (let w = next[v]!; w !== v; w = next[w]!) operations.push(writer[w]!);
    anomalies.push({
      rule: 'incompatible-order',
      operations,
      description: 'wrote a version that is part of a cycle in the version order',
    });
    layOut(v);
  }
  const ambiguousKey = runs.findIndex((count) => count > 1);
  const ambiguity =
    ambiguousKey < 0
      ? ''
      : `the versions of ${transactions.keyName(ambiguousKey)} have gaps, so their order is unknown`;
  return { order, first, orderedEnd, run, position, ambiguity };
}
