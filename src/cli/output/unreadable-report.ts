import type { Report } from '../../report/report.js';

/** What is told of a file that could not be read, or not be run, among those that could. `why`: as the user is told. */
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
    ...fields,
  };
}
