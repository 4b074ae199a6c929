import { historyFromEvents } from '../../src/history/io/hand-written.js';
import { createTransactionsBuilder } from '../../src/history/transactions/builder.js';
import { setTransactions } from '../../src/history/transactions/from-history.js';
import { TX_OUTCOME } from '../../src/history/transactions/model.js';
import { historyOfStoreCalls, parseStoreCalls } from '../../test/support/checkers/store-histories.js';
import { runChecker } from '../verdict/run-checker.js';
import { serializability } from './checker.js';

type Micro = ['append', string, number] | ['r', string, number[]];

/** Builds a history in which the transactions run one after another. */
function sequentialHistory(...transactions: [client: string, ...operations: Micro[]][]) {
  const counts = new Map<string, number>();
  return historyFromEvents(
    {},
    transactions.flatMap(([node, ...ops]) => {
      const op = (counts.get(node) ?? 0) + 1;
      counts.set(node, op);
      const requested = ops.map(([kind, key, value]) => [kind, key, kind === 'r' ? null : value]);
      return [
        { v: 'client', k: 'invoke', node, op, body: JSON.stringify({ do: 'txn', ops: requested }) },
        { v: 'client', k: 'ok', node, op, body: JSON.stringify({ ops }) },
      ] as const;
    }),
  );
}

test('reports a cycle with its steps, their events, and the levels that still hold', () => {
  const history = sequentialHistory(['c1', ['append', 'x', 1]], ['c2', ['append', 'x', 2]], ['c3', ['r', 'x', [1]]]);
  const { verdict, violations, coverage } = runChecker(serializability, history, { level: 'strict' });
  expect(verdict).toBe('fail');
  expect(violations).toMatchObject([
    {
      rule: 'G-single-realtime',
      summary:
        "c3's transaction 1 read x as [1], which is stale. c2's transaction 1 appended 2 to x before the read began.",
      vantage: 'client',
      events: [3, 4, 5],
      steps: [
        {
          why: "c3's transaction 1 must precede c2's transaction 1: the first reads x as [1] before the second appends 2 to x",
          events: [3, 5],
        },
        {
          why: "c2's transaction 1 must precede c3's transaction 1: the first completes before the second begins",
          events: [3, 4],
        },
      ],
    },
  ]);
  expect(coverage.warnings).toEqual([
    'this failure rules out strict-snapshot-isolation and all stronger levels; strong-session-serializable still holds',
  ]);
});

function checkWithoutRealTime(second: number | null) {
  const history = sequentialHistory(['c1'], ['c1'], ['c2']);
  const builder = createTransactionsBuilder('register', { hasRealTime: false, enforcesSessionOrder: true });
  builder.begin(0, TX_OUTCOME.ok, 0, 1);
  builder.write('x', 1);
  builder.end();
  builder.begin(0, TX_OUTCOME.ok, 2, 3);
  builder.read('x', second);
  builder.end();
  builder.begin(1, TX_OUTCOME.ok, 4, 5);
  builder.read('x', 1);
  builder.end();
  setTransactions(history, builder.done());
  return runChecker(serializability, history, { level: 'strict' });
}

test('never passes a strict level without real time, but still reports other violations', () => {
  expect(checkWithoutRealTime(1)).toMatchObject({ verdict: 'unknown', reason: 'unsupported' });
  expect(checkWithoutRealTime(null)).toMatchObject({ verdict: 'fail', violations: [{ rule: 'G-single-session' }] });
});

test('is undecided when a value is written twice', () => {
  const history = sequentialHistory(['c1'], ['c2'], ['c3']);
  const builder = createTransactionsBuilder('register', { hasRealTime: true, enforcesSessionOrder: true });
  for (const session of [0, 1]) {
    builder.begin(session, TX_OUTCOME.ok, 2 * session, 2 * session + 1);
    builder.write('x', 1);
    builder.end();
  }
  builder.begin(2, TX_OUTCOME.ok, 4, 5);
  builder.read('x', 1);
  builder.end();
  setTransactions(history, builder.done());
  expect(runChecker(serializability, history, {})).toMatchObject({ verdict: 'unknown', reason: 'precondition' });
});

test('a read of an empty key is an observation only if another transaction writes that key', () => {
  const own = sequentialHistory(['c1', ['r', 'x', []], ['append', 'x', 1]], ['c2', ['append', 'y', 1]]);
  const other = sequentialHistory(['c1', ['r', 'x', []]], ['c2', ['append', 'x', 1]]);
  expect([own, other].map((history) => runChecker(serializability, history).verdict)).toEqual(['unknown', 'pass']);
});

test('a pass of registers at read-uncommitted says that G0 can go unnoticed', () => {
  const calls = 'c1 txn [["w","x",1],["w","y",1]]; c2 txn [["w","x",2],["w","y",2]]; c3 txn [["r","x",2],["r","y",2]]';
  const history = historyOfStoreCalls(parseStoreCalls(calls));
  const { verdict, coverage } = runChecker(serializability, history, { level: 'read-uncommitted' });
  expect([verdict, coverage.assumptions]).toEqual(['pass', [expect.stringContaining('G0 can go unnoticed')]]);
});
