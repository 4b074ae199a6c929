import type { Report } from '../../report/report.js';

/**
 * Builds a report for a file that could not be read or run, so that it still appears in the report files. `why` is the
 * error message.
 */
export function buildUnreadableReport(
  file: string,
  why: string,
  fields: Pick<Report, 'program' | 'again'> & Partial<Report>,
): Report {
  return {
    scenario: file,
    file,
    system: '',
    nodes: [],
    seed: 0,
    where: '',
    expected: 'pass',
    asExpected: false,
    verdict: 'unknown',
    because: why,
    checks: [],
    notExercised: [],
    unmet: [],
    broken: why,
    isUnreadable: true,
    ...fields,
  };
}
