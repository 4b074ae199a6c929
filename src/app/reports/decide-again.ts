import { decide, type Obligation } from '../../../checkers/base/obligation.js';
import { concludeObligations } from '../../../checkers/verdict/obligations/conclude.js';
import type { Report } from '../../report/report.js';

/** Returns a report with other obligations, and the result that follows from them. */
export function withObligations(report: Report, obligations: readonly Obligation[]): Report {
  const concluded = concludeObligations(obligations, report.checks, report.notExercised);
  const remarks = [...new Set([...concluded.remarks, ...(report.remarks ?? [])])];
  return { ...report, ...concluded, remarks, asExpected: decide(obligations).verdict === 'pass' };
}
