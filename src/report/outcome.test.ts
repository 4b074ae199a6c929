import { sampleHistory } from '../../test/support/report/sample-history.js';
import { sampleReport, sampleVerdict } from '../../test/support/report/sample-report.js';
import { exitCodeOf } from '../app/exit-code.js';
import { annotateReports } from './ci/github.js';
import { renderJunit } from './ci/junit.js';
import { renderCsv, renderMarkdown } from './ci/tables.js';
import { createOverviewEntry } from './html/overview-entry.js';
import { groupOverviewEntries } from './html/overview-groups.js';
import { renderOverviewPage } from './html/overview-page.js';
import { renderHtmlReport } from './html/page.js';
import { deriveReportOutcome, OUTCOME_LABELS, type ReportOutcome } from './outcome.js';
import type { Report } from './report.js';
import { renderTerminalReport } from './terminal/terminal-report.js';

const history = sampleHistory();
const { unmet } = sampleReport();
const failed: Report = { ...sampleReport(), unmet: [] };
const passed: Report = { ...failed, verdict: 'pass', asExpected: true, checks: [sampleVerdict('pass')] };
const undecided: Report = { ...failed, verdict: 'unknown', because: 'no operation succeeded', checks: [] };
const broken = 'the broker died';
const expected = { fail: ['mutual-exclusion/safety'] };

test.each<[string, ReportOutcome['kind'], number, Report]>([
  ['a pass', 'pass', 0, passed],
  ['a violation', 'fail', 1, failed],
  ['an expected violation', 'fail', 0, { ...failed, expected, asExpected: true }],
  ['a violation and an unmet step', 'fail', 1, { ...failed, unmet }],
  ['a violation before the run broke', 'fail', 1, { ...failed, broken }],
  ['an expected violation before the run broke', 'broken', 4, { ...failed, expected, asExpected: true, broken }],
  ['an expected violation and an unmet step', 'missed', 1, { ...failed, expected, unmet }],
  ['a pass instead of an expected violation', 'missed', 1, { ...passed, expected, asExpected: false }],
  ['a pass with an unmet step', 'missed', 1, { ...passed, asExpected: false, unmet }],
  ['an undecided run', 'unknown', 3, undecided],
  ['an expected unknown verdict', 'unknown', 0, { ...undecided, expected: 'unknown', asExpected: true }],
  ['an undecided run with an unmet step', 'missed', 1, { ...undecided, unmet }],
  ['an expected unknown verdict with an unmet step', 'missed', 1, { ...undecided, expected: 'unknown', unmet }],
  ['an unmet step before the run broke', 'missed', 1, { ...undecided, unmet, broken }],
  ['a broken run', 'broken', 4, { ...undecided, broken }],
  ['an invalid input file', 'unreadable', 2, { ...undecided, broken: 'not valid YAML', isUnreadable: true }],
])('every reporter shows %s as "%s", with exit code %d', (_, kind, code, report) => {
  const label = OUTCOME_LABELS[kind];
  const junit = renderJunit([report]);
  expect({
    outcome: deriveReportOutcome(report).kind,
    code: exitCodeOf(report),
    terminal: renderTerminalReport(report, history).split('  ')[0],
    html: /<p class="verdict">(.*?)</.exec(renderHtmlReport(report, history, ''))?.[1],
    overview: /<b class=.*?>(.*?)</.exec(
      renderOverviewPage(groupOverviewEntries([createOverviewEntry(report)], 'run')),
    )?.[1],
    csv: renderCsv([report]).split('\r\n')[1]!.split(',')[1],
    markdown: renderMarkdown([report]).split('\n')[2]!.split(' | ')[1],
    github: annotateReports([report])[0]?.message.split(':')[0],
    junit: /name="outcome" value="(\w+)"/.exec(junit)?.[1],
    junitIsRed: /<(failure|error) /.test(junit),
  }).toEqual({
    outcome: kind,
    code,
    terminal: label,
    html: label,
    overview: label,
    csv: kind,
    markdown: kind,
    github: report.asExpected ? undefined : kind,
    junit: kind,
    junitIsRed: code !== 0,
  });
});

test('the summary is the reason for the outcome, which is not always the reason for the verdict', () => {
  expect(deriveReportOutcome({ ...failed, broken }).summary).toBe('mutual-exclusion is violated: contention');
  expect(deriveReportOutcome({ ...passed, asExpected: false, unmet }).summary).toBe('12:3: contention');
  expect(deriveReportOutcome({ ...undecided, broken }).summary).toBe(broken);
});
