import type { Certificate } from '../../src/history/certificate.js';
import { MICRO_OP, type Transactions, UNKNOWN_VERSION } from '../../src/history/transactions/model.js';
import { buildCycleCertificate } from './cycle-certificate.js';
import type { IsolationLevel } from './levels.js';
import type { DependencyEdge, DirectAnomaly } from './result.js';

/** The verifier tries all orders of at most this many transactions. */
export const MAX_VERIFIABLE_TRANSACTIONS = 10;

/**
 * Builds the certificate for a direct anomaly. The verifier ignores versions whose writer the certificate does not
 * name. So it also names the writers of the last external version that each operation observed or replaced and, for two
 * reads of a key, of the first elements in which they differ. A long cycle in the version order becomes a cycle
 * certificate instead.
 */
export function buildPairCertificate(
  log: Transactions,
  owner: Int32Array,
  level: IsolationLevel,
  { rule, operations }: DirectAnomaly,
): Certificate {
  if (operations.length > MAX_VERIFIABLE_TRANSACTIONS)
    return buildCycleCertificate(level, versionCycle(operations, owner));
  const { micro, version, replaced, lists, list } = log;
  const writer = new Int32Array(log.versions).fill(-1);
  for (const [op, v] of version.entries()) if (micro[op] === MICRO_OP.write) writer[v] = op;
  const observed = operations.map((op) => {
    if (micro[op] === MICRO_OP.write) return Int32Array.of(replaced?.[op] ?? UNKNOWN_VERSION);
    return lists === undefined ? version.subarray(op, op + 1) : lists.subarray(list![op], list![op + 1]);
  });
  const lastExternal = observed.map((all, i) => all.findLast((v) => owner[writer[v]!] !== owner[operations[i]!]));
  const [firstRead, secondRead] = observed.filter((_, i) => micro[operations[i]!] === MICRO_OP.read);
  const firstDifference = firstRead?.findIndex((v, i) => v !== secondRead?.[i]) ?? -1;
  const differing =
    secondRead === undefined
      ? []
      : firstDifference < 0
        ? [secondRead[firstRead!.length]]
        : [firstRead![firstDifference], secondRead[firstDifference]];
  const writers = [...lastExternal, ...differing].map((v) => writer[v ?? -1] ?? -1);
  return {
    kind: 'pair',
    level,
    anomaly: rule,
    operations: [...new Set([...operations, ...writers])].filter((op) => op >= 0),
  };
}

function versionCycle(operations: readonly number[], owner: Int32Array): DependencyEdge[] {
  return operations.flatMap((op, i) => {
    const before = operations.at(i - 1)!;
    const from = owner[before]!;
    const to = owner[op]!;
    return from === to ? [] : [{ from, to, type: 'ww', by: [before, op] }];
  });
}
