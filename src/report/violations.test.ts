import { createFindings, step } from '../../checkers/base/findings.js';
import type { Verdict } from '../../checkers/base/verdict.js';
import { sampleHistory } from '../../test/support/report/sample-history.js';
import { sampleReport, sampleVerdict } from '../../test/support/report/sample-report.js';
import { renderJunit } from './ci/junit.js';
import { formatHistoryOverview } from './terminal/history-overview.js';
import { PLAIN_LAYOUT } from './terminal/layout.js';
import { renderTerminalReport } from './terminal/terminal-report.js';
import { firstViolationPerRule, numberViolations } from './violations.js';

const history = sampleHistory();

/** Builds a failing verdict with the given number of violations of each rule. */
function verdictWith(times: Record<string, number>): Verdict {
  const findings = createFindings(history);
  for (const [rule, count] of Object.entries(times))
    for (let i = 0; i < count; i++) findings.violation(rule, `${rule} number ${i + 1}`, step('n2 starts', 1));
  const { violations, counts, warnings = [], unjudged = [], facts } = findings.done({});
  return { ...sampleVerdict('fail'), violations, coverage: { counts, warnings, unjudged, ...facts } };
}

test('numbers the first violation of each rule before all repeats', () => {
  const checks = [verdictWith({ lost: 2, ghost: 2 }), { ...verdictWith({ lost: 1 }), checker: 'progress' }];
  expect(
    numberViolations(checks).map(({ number, checker, violation }) => `${number} ${checker} ${violation.summary}`),
  ).toEqual([
    '1 mutual-exclusion lost number 1',
    '2 mutual-exclusion ghost number 1',
    '3 progress lost number 1',
    '4 mutual-exclusion lost number 2',
    '5 mutual-exclusion ghost number 2',
  ]);
  expect(firstViolationPerRule(checks).map(({ number }) => number)).toEqual([1, 2, 3]);
});

test('counts the violations that a check found but did not list', () => {
  const check = verdictWith({ lost: 30, 'credit-twice': 45, ghost: 20, overlap: 1 });
  const more = firstViolationPerRule([check]).map(({ violation, more }) => [violation.rule, more]);
  expect(Object.fromEntries(more)).toEqual({ lost: 29, 'credit-twice': 44, ghost: 19, overlap: 0 });
});

test('includes unlisted violations in the counts of every report', () => {
  const report = { ...sampleReport(), checks: [verdictWith({ lost: 30 })] };
  expect(renderTerminalReport(report, history, { ...PLAIN_LAYOUT, isVerbose: true })).toContain(
    'mutual-exclusion/lost  and 29 more like it',
  );
  expect(renderJunit([report])).toContain('<system-err>29 further violations</system-err>');
  const lines = [...formatHistoryOverview(history, report.checks, ['show'])].join('\n');
  expect(lines).toContain('30 violations:');
  expect(lines).toContain('and 29 more like it');
});

test('the overview explains why a history without violations did not pass', () => {
  const lines = [...formatHistoryOverview(history, [], ['show'], undefined, 'n1 did not answer init')].join('\n');
  expect(lines).toContain('No violations.\n  The history still did not pass: n1 did not answer init\n');
});
