import { MICRO_OP } from '../../../src/history/transactions/model.js';
import { NO_EXTERNAL_READ } from '../../../src/history/transactions/structure.js';
import type { CycleAnomaly } from '../result.js';
import { findLostUpdateEdges } from './edge-evidence.js';
import type { VersionIndex } from './version-index.js';

/**
 * Finds transactions that read the same version of a key and also wrote the key. Each is paired with the first that did
 * so.
 *
 *     a: r x 1, w x 2
 *     b: r x 1, w x 3     neither observed the other's write
 */
export function findLostUpdates(index: VersionIndex): CycleAnomaly[] {
  const { transactions, source } = index;
  const { count, keys, key, micro, first, versions } = transactions;
  const writes = new Int32Array(keys).fill(-1);
  /**
   * For each version (or `versions + key` for an initial state), the first transaction that read it and wrote the key.
   */
  const firstUpdater = new Map<number, number>();
  const found: CycleAnomaly[] = [];
  for (let t = 0; t < count; t++) {
    for (let op = first[t]!; op < first[t + 1]!; op++) if (micro[op] === MICRO_OP.write) writes[key[op]!] = t;
    for (let op = first[t]!; op < first[t + 1]!; op++) {
      if (source[op] === NO_EXTERNAL_READ || writes[key[op]!] !== t) continue;
      const state = source[op]! >= 0 ? source[op]! : versions + key[op]!;
      const other = firstUpdater.get(state);
      if (other === undefined) firstUpdater.set(state, t);
      const cycle = other === undefined || other === t ? undefined : findLostUpdateEdges({ from: other, to: t }, index);
      if (cycle !== undefined) found.push({ rule: 'lost-update', cycle });
    }
  }
  return found;
}
