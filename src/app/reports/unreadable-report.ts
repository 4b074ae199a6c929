import type { Report } from '../../report/report.js';
import { redactUrls } from '../../support/secrets/redact.js';

/**
 * Builds a report for a file that could not be read or run, so that it still appears in the report files. `why` is the
 * error message.
 */
export function buildUnreadableReport(
  path: string,
  why: string,
  fields: Pick<Report, 'program' | 'again'> & Partial<Report>,
): Report {
  // A broker's URL without its flag is taken for the path of a file.
  const file = redactUrls(path);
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
    checks: [],
    notExercised: [],
    unmet: [],
    broken: redactUrls(why),
    isUnreadable: true,
    ...fields,
    because: redactUrls(fields.because ?? why),
    again: fields.again.map(redactUrls),
  };
}
