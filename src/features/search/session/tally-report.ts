import type { History } from '../../../history/history.js';
import type { Report } from '../../../report/report.js';
import { type SeedTally, tallyRun } from '../explore/tally.js';

/** Returns the tally of the run that a report describes. Without the history, it has no coverage. */
export function tallyReport(report: Report, log?: History): SeedTally {
  const { verdict, because, obligations = [], checks, exercise } = report;
  return tallyRun({
    ...report,
    checks: [...checks],
    verdict: { verdict, because, obligations, ...(exercise && { exercise }) },
    log,
  });
}
