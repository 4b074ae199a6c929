import type { Certificate } from '../../../src/history/certificate.js';
import { MICRO_OP, type Transactions, UNKNOWN_VERSION } from '../../../src/history/transactions/model.js';
import { buildCycleCertificate } from './cycle-certificate.js';
import type { IsolationLevel } from './levels.js';
import type { DependencyEdge, DirectAnomaly } from './result.js';

/** The verifier tries all orders of at most this many transactions. */
export const MAX_VERIFIABLE_TRANSACTIONS = 10;

/**
 * Builds the certificate for a direct anomaly: micro-operations that contradict each other without a dependency cycle,
 * such as two reads of a list that disagree on its order. A certificate of the kind `pair` lists those operations, and the
 * verifier confirms that no order of their transactions explains them.
 *
 * The verifier ignores a version unless the certificate also lists its write, so the writes that matter are added. An
 * anomaly with too many operations is a cycle in the version order, and gets a cycle certificate instead.
 *
 * `owner` has the transaction of each micro-operation.
 */
export function buildPairCertificate(
  log: Transactions,
  owner: Int32Array,
  level: IsolationLevel,
  { rule, operations }: DirectAnomaly,
): Certificate {
  if (operations.length > MAX_VERIFIABLE_TRANSACTIONS)
    return buildCycleCertificate(level, versionCycle(operations, owner));
  const { micro, version } = log;
  const writeOf = new Int32Array(log.versions).fill(-1);
  for (const [op, written] of version.entries()) if (micro[op] === MICRO_OP.write) writeOf[written] = op;
  // For each operation, the last version that it observed and that its own transaction did not write.
  const lastExternal = operations.map((op) =>
    listObservedVersions(log, op).findLast((observed) => owner[writeOf[observed]!] !== owner[op]),
  );
  const [firstRead, secondRead] = operations
    .filter((op) => micro[op] === MICRO_OP.read)
    .map((op) => listObservedVersions(log, op));
  const differing = secondRead === undefined ? [] : findFirstDifference(firstRead!, secondRead);
  const writes = [...lastExternal, ...differing].map((needed) => writeOf[needed ?? -1] ?? -1);
  return {
    kind: 'pair',
    level,
    anomaly: rule,
    operations: [...new Set([...operations, ...writes])].filter((op) => op >= 0),
  };
}

/** Returns the versions that a read returned, or the one that a write replaced. */
function listObservedVersions({ micro, version, replaced, lists, list }: Transactions, op: number): Int32Array {
  if (micro[op] === MICRO_OP.write) return Int32Array.of(replaced?.[op] ?? UNKNOWN_VERSION);
  return lists === undefined ? version.subarray(op, op + 1) : lists.subarray(list![op], list![op + 1]);
}

/** Returns the versions at the first position where two reads differ. A read that is too short has none there. */
function findFirstDifference(first: Int32Array, second: Int32Array): (number | undefined)[] {
  const position = first.findIndex((version, i) => version !== second[i]);
  return position < 0 ? [second[first.length]] : [first[position], second[position]];
}

/** Links each write's transaction to the next one's with a write-write edge, and the last to the first. */
function versionCycle(operations: readonly number[], owner: Int32Array): DependencyEdge[] {
  return operations.flatMap((op, i) => {
    const before = operations.at(i - 1)!;
    const from = owner[before]!;
    const to = owner[op]!;
    return from === to ? [] : [{ from, to, type: 'ww', by: [before, op] }];
  });
}
