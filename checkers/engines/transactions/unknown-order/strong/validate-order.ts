import { TX_OUTCOME } from '../../../../../src/history/transactions/model.js';
import { INITIAL_STATE } from '../reads-from.js';
import { beginPoint, commitPoint, type OrderingProblem, transactionOfPoint } from './problem.js';

/**
 * Replays an order of points in linear time, and returns what is wrong with it, or undefined. It uses only the log's
 * reads, writes, sessions and times, and none of the inferred constraints.
 */
export function validatePointOrder(problem: OrderingProblem, points: Int32Array): string | undefined {
  const { index, family, order } = problem;
  const { log, bySession, readFirst, readOp, readFrom, writeFirst, writeOp } = index;
  const current = new Int32Array(log.keys).fill(INITIAL_STATE);
  const committedAt = new Int32Array(log.keys).fill(-1);
  const begun = new Int32Array(log.count).fill(-1);
  const ended = new Int32Array(log.count).fill(-1);
  const lastInSession = new Int32Array(log.sessions).fill(-1);
  let commits = 0;
  for (let i = 0; i < points.length; i++) {
    const t = transactionOfPoint(problem, points[i]!);
    if (points[i] === beginPoint(problem, t)) {
      if (begun[t]! >= 0) return `t${t} begins twice`;
      begun[t] = i;
      if (order !== 'none') {
        const before = lastInSession[log.session[t]!]!;
        if (before > t || (before >= 0 && ended[before]! < 0)) return `t${t} violates session order`;
        lastInSession[log.session[t]!] = t;
      }
      for (let r = readFirst[t]!; r < readFirst[t + 1]!; r++) {
        const version = readFrom[r] === INITIAL_STATE ? INITIAL_STATE : log.version[readOp[r]!]!;
        if (current[log.key[readOp[r]!]!] !== version) return `t${t} reads a different version`;
      }
    }
    if (points[i] === commitPoint(problem, t)) {
      if (begun[t]! < 0 || ended[t]! >= 0) return `t${t} commits twice or before it begins`;
      ended[t] = i;
      commits++;
      for (let w = writeFirst[t]!; w < writeFirst[t + 1]!; w++) {
        const key = log.key[writeOp[w]!]!;
        if (family === 'snapshot-isolation' && committedAt[key]! > begun[t]!) return `t${t} overlaps another writer`;
        current[key] = log.version[writeOp[w]!]!;
        committedAt[key] = i;
      }
    }
  }
  if (commits !== bySession.length) return `${bySession.length - commits} transactions are missing`;
  if (order !== 'real-time') return undefined;
  // Scan backward, tracking the earliest completion among the transactions that commit later.
  let earliest = Infinity;
  for (let i = points.length - 1; i >= 0; i--) {
    const t = transactionOfPoint(problem, points[i]!);
    if (points[i] === beginPoint(problem, t) && earliest < log.invoked[t]!) return `t${t} violates real-time order`;
    const isKnown = log.outcome[t] === TX_OUTCOME.ok && log.completed[t]! >= 0;
    if (points[i] === commitPoint(problem, t) && isKnown) earliest = Math.min(earliest, log.completed[t]!);
  }
  return undefined;
}
