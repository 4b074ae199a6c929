import { findCertificateFlaw } from '../../../../../src/features/logs/verify/verify.js';
import { createTransactionsBuilder } from '../../../../../src/history/transactions/builder.js';
import { type Transactions, TX_OUTCOME } from '../../../../../src/history/transactions/model.js';
import {
  createSplitMixRandom,
  randomTransactions,
} from '../../../../../test/support/transactions/random-transactions.js';
import { createSearchBudget } from '../../../../base/search-budget.js';
import type { ClientOrder, IsolationLevel } from '../../levels.js';
import { checkUnknownOrder } from '../check.js';
import { findNonRepeatableReads } from '../non-repeatable-reads.js';
import { indexReadsFrom } from '../reads-from.js';
import { searchPolygraph } from './polygraph-search.js';
import { createOrderingProblem, type OrderingProblem } from './problem.js';
import { saturateConstraints } from './saturate.js';
import { searchPointOrder } from './search.js';
import { validatePointOrder } from './validate-order.js';

const CASES: [OrderingProblem['family'], ClientOrder][] = [
  ['prefix', 'session'],
  ['snapshot-isolation', 'none'],
  ['snapshot-isolation', 'real-time'],
  ['serializable', 'none'],
  ['serializable', 'session'],
  ['serializable', 'real-time'],
];

test.each(CASES)(
  '%s, %s: both searches agree before and after saturation, even with little memory',
  (family, order) => {
    const outcomes = [0, 0];
    for (let seed = 0; seed < 60; seed++) {
      const history = randomTransactions(2000 + seed, {
        model: 'register',
        transactions: 8 + (seed % 12),
        sessions: 2 + (seed % 6),
        keys: 2 + (seed % 5),
        operations: 1 + (seed % 4),
      });
      const index = indexReadsFrom(history);
      if (index.directAnomalies.length > 0 || findNonRepeatableReads(index).length > 0) continue;
      const problem = createOrderingProblem(index, family, order, createSearchBudget());
      if (problem.directAnomalies.length > 0) continue;
      const found = searchPointOrder(problem, createSearchBudget()).points;
      // Every third seed gets too little memory for all chains.
      const isAcyclic = saturateConstraints(problem, createSearchBudget(1e8, seed % 3 === 0 ? 400 : 1 << 20));
      const again = isAcyclic ? searchPointOrder(problem, createSearchBudget()).points : undefined;
      const decided = isAcyclic ? searchPolygraph(problem, createSearchBudget()) : undefined;
      const hasOrder = [found, again, decided].map((points) => points !== undefined);
      expect({ seed, hasOrder }).toEqual({ seed, hasOrder: [hasOrder[0], hasOrder[0], hasOrder[0]] });
      for (const points of [found, again, decided])
        if (points !== undefined) expect(validatePointOrder(problem, points)).toBeUndefined();
      outcomes[Number(found !== undefined)]!++;
    }
    expect(Math.min(...outcomes)).toBeGreaterThan(2);
  },
);

interface Planned {
  client: number;
  invoked: number;
  completed: number;
  /** The time at which it takes effect, by its client's clock. */
  time: number;
  operations: { key: number; isWrite: boolean; value: number | null }[];
}

/**
 * Simulates a serializable database that orders transactions by client clocks, which are wrong by up to `skew` events.
 */
function logWithSkewedClocks(
  seed: number,
  transactions: number,
  clients: number,
  keys: number,
  skew: number,
): Transactions {
  const random = createSplitMixRandom(seed);
  const open = new Array<Planned | undefined>(clients).fill(undefined);
  const last = new Array<number>(clients).fill(-Infinity);
  const done: Planned[] = [];
  let value = 0;
  for (let row = 0; done.length < transactions; row++) {
    const client = random(clients);
    const running = open[client];
    if (running === undefined) {
      const isReader = random(3) === 0;
      const operations = Array.from({ length: 1 + random(3) }, () => ({
        key: random(keys),
        isWrite: !isReader && random(2) === 0,
        value: null,
      }));
      const distinct = operations.filter(({ key }, i) => operations.findIndex((other) => other.key === key) === i);
      open[client] = { client, invoked: row, completed: -1, time: 0, operations: distinct };
      continue;
    }
    const clockError = random(2 * skew + 1) - skew;
    running.completed = row;
    running.time = Math.max(last[client]! + 0.001, running.invoked + random(row - running.invoked + 1) + clockError);
    last[client] = running.time;
    done.push(running);
    open[client] = undefined;
  }
  const state = new Map<number, number>();
  for (const { operations } of [...done].sort((a, b) => a.time - b.time)) {
    for (const operation of operations) {
      if (operation.isWrite) state.set(operation.key, ++value);
      operation.value = state.get(operation.key) ?? null;
    }
  }
  const builder = createTransactionsBuilder('register', { hasRealTime: true, enforcesSessionOrder: false });
  for (const { client, invoked, completed, operations } of done) {
    builder.begin(client, TX_OUTCOME.ok, invoked, completed);
    for (const { key, isWrite, value } of operations) {
      if (isWrite) builder.write(key, value!);
      else builder.read(key, value);
    }
    builder.end();
  }
  return builder.done();
}

test.each([
  ['serializable', 0],
  ['serializable', 40],
  ['strong-session-serializable', 40],
  ['snapshot-isolation', 40],
  ['strong-session-snapshot-isolation', 40],
  ['prefix', 40],
] as [IsolationLevel, number][])('proves %s when clocks are skewed by %d events', (level, skew) => {
  for (let seed = 0; seed < 6; seed++) {
    const history = logWithSkewedClocks(seed, 300, 4 + 4 * (seed % 3), 4, skew);
    const { anomalies, unknown, certificate } = checkUnknownOrder(history, level, createSearchBudget());
    expect({ seed, anomalies, unknown }).toEqual({ seed, anomalies: [], unknown: undefined });
    expect({ seed, why: findCertificateFlaw(certificate, history) }).toEqual({ seed });
  }
});
