import { createFindings, step } from '../../checkers/core/findings.js';
import type { Verdict } from '../../checkers/core/verdict.js';
import { sampleHistory } from '../../test/support/report/sample-history.js';
import { sampleReport, sampleVerdict } from '../../test/support/report/sample-report.js';
import { renderJunit } from './ci/junit.js';
import { formatHistoryOverview } from './terminal/history-overview.js';
import { renderTerminalReport } from './terminal/terminal-report.js';
import { firstViolationPerRule } from './violations.js';

const history = sampleHistory();

/** What a check says that found rules broken so often. */
function verdictWith(times: Record<string, number>): Verdict {
  const findings = createFindings(history);
  for (const [rule, count] of Object.entries(times))
    for (let i = 0; i < count; i++) findings.violation(rule, `${rule} number ${i + 1}`, step('it is so', 1));
  const { violations, counts, warnings = [], unjudged = [] } = findings.done({});
  return { ...sampleVerdict('fail'), violations, coverage: { counts, warnings, unjudged } };
}

test('violations that a check found and did not list are counted', () => {
  const check = verdictWith({ lost: 30, 'credit-twice': 45, ghost: 20, overlap: 1 });
  const more = firstViolationPerRule([check]).map(({ violation, more }) => [violation.rule, more]);
  expect(Object.fromEntries(more)).toEqual({ lost: 29, 'credit-twice': 44, ghost: 19, overlap: 0 });
});

test('so they are in every report', () => {
  const report = { ...sampleReport(), checks: [verdictWith({ lost: 30 })] };
  expect(renderTerminalReport(report, history)).toContain('mutual-exclusion/lost  and 29 more like it');
  expect(renderJunit([report])).toContain('<system-err>29 further violations</system-err>');
  const lines = [...formatHistoryOverview(history, report.checks, ['show'])].join('\n');
  expect(lines).toContain('30 violations:');
  expect(lines).toContain('and 29 more like it');
});

test('a run without violations that did not pass says why', () => {
  const lines = [...formatHistoryOverview(history, [], ['show'], undefined, 'n1 did not answer init')].join('\n');
  expect(lines).toContain('No violations.\n  It did not pass all the same: n1 did not answer init\n');
});
