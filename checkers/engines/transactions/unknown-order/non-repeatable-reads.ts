import type { DirectAnomaly } from '../result.js';
import type { ReadsFromIndex } from './reads-from.js';

/**
 * Finds transactions that read a key twice and observed different versions. Every level from `read-atomic` up forbids
 * this.
 *
 *     a: r x 1, r x 2
 */
export function findNonRepeatableReads({ log, readFirst, readOp, readFrom }: ReadsFromIndex): DirectAnomaly[] {
  const anomalies: DirectAnomaly[] = [];
  const firstRead = new Int32Array(log.keys);
  const lastReader = new Int32Array(log.keys).fill(-1);
  for (let t = 0; t < log.count; t++) {
    for (let r = readFirst[t]!; r < readFirst[t + 1]!; r++) {
      const op = readOp[r]!;
      const k = log.key[op]!;
      if (lastReader[k] !== t) {
        lastReader[k] = t;
        firstRead[k] = r;
      } else if (readFrom[firstRead[k]!] !== readFrom[r]) {
        const before = readOp[firstRead[k]!]!;
        const formatValue = (read: number) => (log.version[read]! < 0 ? 'nil' : log.valueName(log.version[read]!));
        const description = `read ${log.keyName(k)} = ${formatValue(op)} after reading ${log.keyName(k)} = ${formatValue(before)}`;
        anomalies.push({ rule: 'non-repeatable-read', operations: [op, before], description });
      }
    }
  }
  return anomalies;
}
