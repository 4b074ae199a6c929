import type { Verdict } from '../../../checkers/base/verdict.js';
import { serializability } from '../../../checkers/serializability/checker.js';
import { runChecker } from '../../../checkers/verdict/run-checker.js';
import { historyFromEvents } from '../../../src/history/io/hand-written.js';
import { setTransactions } from '../../../src/history/transactions/from-history.js';
import type { Transactions } from '../../../src/history/transactions/model.js';

/** The checker needs an event for each invocation and completion, but reads none of them. */
const EVENTS = historyFromEvents({}, Array(700).fill({ v: 'run', k: 'note' }));

/** Runs the whole checker on a log. `seconds` becomes a number of steps, so the result does not depend on the machine. */
export function checkTransactions(log: Transactions, options: Record<string, unknown>, seconds = 0.01): Verdict {
  const history = { ...EVENTS, readings: new Map() };
  setTransactions(history, log);
  return runChecker(serializability, history, options, { seconds, isOver: () => false });
}
