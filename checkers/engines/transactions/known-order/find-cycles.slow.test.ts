import { findCertificateFlaw } from '../../../../src/features/logs/verify/verify.js';
import {
  INITIAL_VERSION,
  MICRO_OP,
  type Transactions,
  TX_OUTCOME,
} from '../../../../src/history/transactions/model.js';
import { randomTransactions } from '../../../../test/support/transactions/random-transactions.js';
import { createSearchBudget } from '../../../base/search-budget.js';
import { clientOrderOf } from '../levels.js';
import type { CycleAnomaly } from '../result.js';
import { checkKnownOrder } from './check.js';

/**
 * For each pair of transactions, 'rw' if only an rw edge connects them, 'other' for any other edge, and undefined for
 * none.
 */
type EdgeMatrix = ('rw' | 'other' | undefined)[][];

/**
 * Finds all edges by comparing every pair of micro-operations. Assumes that version numbers ascend in version order.
 */
function allEdgesOf(
  log: Transactions,
  level: 'serializable' | 'snapshot-isolation' | 'strict-serializable',
): EdgeMatrix {
  const order = clientOrderOf(level, log.enforcesSessionOrder);
  const { count, first, micro, key, version, outcome, session, invoked, completed } = log;
  const versionNumber = (op: number) => (version[op] === INITIAL_VERSION ? -1 : Number(log.valueName(version[op]!)));
  const operations = (t: number) => Array.from({ length: first[t + 1]! - first[t]! }, (_, i) => first[t]! + i);
  return Array.from({ length: count }, (_, a) =>
    Array.from({ length: count }, (_, b) => {
      if (a === b || outcome[a] !== TX_OUTCOME.ok || outcome[b] !== TX_OUTCOME.ok) return undefined;
      if (order !== 'none' && session[a] === session[b] && a < b) return 'other';
      if (order === 'real-time' && completed[a]! < invoked[b]!) return 'other';
      const pairs = operations(a).flatMap((one) =>
        operations(b).flatMap((other) => (key[one] === key[other] ? [[one, other] as const] : [])),
      );
      const isOld = (one: number, other: number) =>
        micro[other] === MICRO_OP.write && versionNumber(one) < versionNumber(other);
      const sees = pairs.some(
        ([one, other]) =>
          micro[one] === MICRO_OP.write &&
          (micro[other] === MICRO_OP.read ? versionNumber(one) === versionNumber(other) : isOld(one, other)),
      );
      if (sees) return 'other';
      return pairs.some(([one, other]) => micro[one] === MICRO_OP.read && isOld(one, other)) ? 'rw' : undefined;
    }),
  );
}

/** Returns Infinity if there is no cycle. With `isSnapshot`, it ignores cycles that have two adjacent rw edges. */
function shortestCycleLength(edges: EdgeMatrix, isSnapshot: boolean): number {
  let best = Infinity;
  const walk = (path: number[], last: string | undefined, firstKind: string | undefined): void => {
    if (path.length >= best) return;
    for (const [next, kind] of edges[path.at(-1)!]!.entries()) {
      if (kind === undefined || (isSnapshot && kind === 'rw' && last === 'rw')) continue;
      if (next === path[0] && !(isSnapshot && kind === 'rw' && firstKind === 'rw')) best = Math.min(best, path.length);
      else if (!path.includes(next)) walk([...path, next], kind, firstKind ?? kind);
    }
  };
  for (const start of edges.keys()) walk([start], undefined, undefined);
  return best;
}

test.each(['serializable', 'snapshot-isolation', 'strict-serializable'] as const)(
  'reports a shortest cycle at %s',
  (level) => {
    const lengths = new Map<number, number>();
    for (let seed = 0; seed < 300; seed++) {
      const log = randomTransactions(5000 + seed, {
        model: 'versioned',
        transactions: 4 + (seed % 4),
        sessions: 2 + (seed % 4),
        keys: 2 + (seed % 3),
        operations: 2 + (seed % 3),
        allCommit: true,
      });
      const { anomalies, certificate } = checkKnownOrder(log, level, createSearchBudget());
      if (anomalies.length > 0) expect({ seed, why: findCertificateFlaw(certificate, log) }).toEqual({ seed });
      if (anomalies.length === 0 || anomalies.some((anomaly) => !('cycle' in anomaly))) continue;
      const reported = Math.min(...(anomalies as CycleAnomaly[]).map(({ cycle }) => cycle.length));
      expect({ seed, length: reported }).toEqual({
        seed,
        length: shortestCycleLength(allEdgesOf(log, level), level === 'snapshot-isolation'),
      });
      lengths.set(reported, (lengths.get(reported) ?? 0) + 1);
    }
    expect(lengths.get(2)).toBeGreaterThan(5);
    expect([...lengths.keys()].length).toBeGreaterThan(1);
  },
);
