import { INITIAL_VERSION, MICRO_OP, type Transactions } from '../../../src/history/transactions/model.js';
import type { DirectAnomaly } from '../result.js';
import type { VersionIndex } from './version-index.js';

/** What is known of the versions before they are put in order. */
interface VersionFacts {
  committed: Uint8Array;
  owner: Int32Array;
  writer: Int32Array;
  /** By version that the log tells: a micro-operation that saw it, or -1. */
  seenBy: Int32Array;
  /** How many versions beyond those of the log were made. */
  unreportedVersions: number;
}

/**
 * Follows which version replaced which: the runs of each key, those from its start first. See Reading.order.
 *
 *     1 replaced the start, 2 replaced 1, 5 replaced 4     two runs: 1 2, which is settled, and 4 5
 *     2 replaced 1, and 3 replaced 1                       a lost update
 *     2 replaced 3, and 3 replaced 2                       an incompatible order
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

  /** By version: the one that replaced it; by key: the one that replaced nothing; and who is such a one. */
  const next = new Int32Array(versions).fill(-1);
  const start = new Int32Array(keys).fill(-1);
  const hasPredecessor = new Uint8Array(versions);
  for (let op = 0; op < micro.length; op++) {
    const v = version[op]!;
    const old = replaced[op]!;
    if (micro[op] !== MICRO_OP.write || v < 0 || old < INITIAL_VERSION || writer[v] !== op || !exists(v)) continue;
    // What an aborted write replaced nobody need have made.
    if (old >= 0 && !exists(old)) continue;
    if (old === v) {
      const description = `made version ${transactions.valueName(v)} in place of itself`;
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
    const replacedName = old === INITIAL_VERSION ? 'the state at the start' : `version ${transactions.valueName(old)}`;
    return {
      rule: 'lost-update',
      operations: [competing, op],
      description: `replaced ${replacedName}, which another write replaced too`,
    };
  }

  // Count, then lay out: the run from the start, then the others in the order in which they were seen.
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
  // Who saw a version, or made it, stands in the order of completions; what nobody saw comes last.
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
      description: 'made a version that replaces its own successor',
    });
    layOut(v);
  }
  const ambiguousKey = runs.findIndex((count) => count > 1);
  const ambiguity =
    ambiguousKey < 0
      ? ''
      : `the versions of ${transactions.keyName(ambiguousKey)} have gaps, and nothing tells their order`;
  return { order, first, orderedEnd, run, position, ambiguity };
}
