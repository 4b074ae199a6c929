import { buildRunReport } from '../../../src/app/run/run-report.js';
import { listViolatedRules, tallyRun } from '../../../src/features/search/explore/tally.js';
import { renderJunit } from '../../../src/report/ci/junit.js';
import { renderCsv } from '../../../src/report/ci/tables.js';
import { renderHtmlReport } from '../../../src/report/html/page.js';
import type { Report } from '../../../src/report/report.js';
import { PLAIN_LAYOUT } from '../../../src/report/terminal/layout.js';
import { renderTerminalReport } from '../../../src/report/terminal/terminal-report.js';
import type { RunResult } from '../../../src/run/result.js';

/** Renders a failed run in every format, and returns the rule that each of them names first. */
export function findLeadingRules(result: RunResult): Record<string, string | undefined> {
  // JUnit lists only the violations that a scenario does not expect.
  const report: Report = { ...buildRunReport(result, 'in simulation', [], []), expected: 'pass', asExpected: false };
  const firstIn = (text: string, pattern: RegExp) => pattern.exec(text)?.[1];
  const terminal = renderTerminalReport(report, result.log);
  return {
    headline: firstIn(terminal, /^FAIL .*?([\w-]+\/[\w-]+):/s),
    terminal: firstIn(
      renderTerminalReport(report, result.log, { ...PLAIN_LAYOUT, isVerbose: true }),
      /^ {2}1\. (\S+)/m,
    ),
    html: firstIn(renderHtmlReport(report, result.log!, ''), /class="violation first".*?<p class="rule">([^,]+)/s),
    csv: firstIn(renderCsv([report]), /,fail,([^,]+),/),
    junit: firstIn(renderJunit([report]), /<failure type="([^"]+)"/),
    explore: listViolatedRules(tallyRun({ ...result, log: undefined }))[0],
  };
}
