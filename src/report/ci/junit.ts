import type { Verdict } from '../../../checkers/core/verdict.js';
import { pluralize } from '../../support/pluralize.js';
import { escapeXml } from '../escape.js';
import { caveatsOf, formatExpectedVerdict, type Report, reportTitle, violatedRulesOf } from '../report.js';
import { explainUnknown, formatUncheckedRules } from '../terminal/check-table.js';
import { rerunCommandOf } from '../terminal/terminal-report.js';
import { countViolations } from '../violations.js';

/**
 * JUnit XML, as build servers read it: a suite a run, a case a check, and the case `expectation` for what no check can say: a
 * step that came out otherwise, a violation that was expected in vain, a run that broke. So each failure counts once. A check
 * that fails as expected is no failure; one that could not be decided is skipped and says why. What qualifies a result stands in the output of its case: a build server shows
 * nothing else of a case that passes. Valid by the schema of Jenkins' xUnit plugin (junit-10.xsd).
 */
export function renderJunit(reports: readonly Report[]): string {
  const names = new Map<string, number>();
  const suites = reports.map((report) => {
    const name = reportTitle(report);
    const nth = (names.get(name) ?? 0) + 1;
    names.set(name, nth);
    // Of two cases with one name GitLab keeps the first.
    return renderSuite(report, nth === 1 ? name : `${name} (${nth})`);
  });
  const total = (attribute: keyof Totals): number => suites.reduce((sum, { totals }) => sum + totals[attribute], 0);
  // The schema by which Jenkins reads this knows `skipped` of a suite only.
  const time = reports.reduce((sum, { seconds = 0 }) => sum + seconds, 0);
  const counts = (['tests', 'failures', 'errors'] as const).map((a) => `${a}="${total(a)}"`);
  const attributes = [...counts, `time="${time.toFixed(3)}"`].join(' ');
  return [
    '<?xml version="1.0" encoding="UTF-8"?>',
    `<testsuites name="touchstone" ${attributes}>`,
    ...suites.map(({ text }) => text),
    '</testsuites>',
    '',
  ].join('\n');
}

type Totals = Record<'tests' | 'failures' | 'errors' | 'skipped', number>;

function renderSuite(report: Report, name: string): { text: string; totals: Totals } {
  const cases = [...report.checks.map((check) => checkCase(report, check)), expectationCase(report)];
  const count = (element: string): number =>
    cases.filter((c) => c.children.some((t) => t.startsWith(`<${element}`))).length;
  const totals = { tests: cases.length, failures: count('failure'), errors: count('error'), skipped: count('skipped') };
  const time = (report.seconds ?? 0).toFixed(3);
  const { file = report.history } = report;
  const attributes = Object.entries({ name, ...totals, time, ...(file !== undefined && { file }) }).map(
    ([key, value]) => `${key}="${escapeXml(String(value))}"`,
  );
  const properties = {
    ...(report.system !== '' && { system: report.system, seed: report.seed }),
    ...(report.history !== undefined && { history: report.history }),
    again: rerunCommandOf(report),
  };
  const text = [
    `  <testsuite ${attributes.join(' ')}>`,
    '    <properties>',
    ...Object.entries(properties).map(
      ([key, value]) => `      <property name="${key}" value="${escapeXml(String(value))}"/>`,
    ),
    '    </properties>',
    ...cases.map((c, i) => renderTestCase(name, c, i === cases.length - 1 ? time : '0.000')),
    '  </testsuite>',
  ].join('\n');
  return { text, totals };
}

interface TestCase {
  name: string;
  children: string[];
}

/** The time of a run is that of its last case: what it came to. */
function renderTestCase(suiteName: string, { name, children }: TestCase, time: string): string {
  const open = `    <testcase classname="${escapeXml(suiteName)}" name="${escapeXml(name)}" time="${time}"`;
  if (children.length === 0) return `${open}/>`;
  return [`${open}>`, ...children.map((child) => `      ${child}`), '    </testcase>'].join('\n');
}

function checkCase(report: Report, check: Verdict): TestCase {
  const counts = Object.entries(check.coverage.counts).map(([counter, n]) => `${counter}: ${n}`);
  const { warnings, unjudged } = check.coverage;
  const observed = systemOut([
    counts.join(', '),
    ...(check.verdict === 'pass' ? [...warnings, ...formatUncheckedRules(unjudged)] : []),
  ]);
  if (check.verdict === 'unknown')
    return {
      name: check.checker,
      children: [
        `<skipped message="${escapeXml(check.reason ?? 'unknown')}">${escapeXml(explainUnknown(check))}</skipped>`,
        ...observed,
      ],
    };
  const expected = typeof report.expected === 'string' ? [] : report.expected.fail;
  const unexpected = check.violations.filter((violation) => !expected.includes(`${check.checker}/${violation.rule}`));
  const failures = unexpected.map(({ rule, summary, events }) => {
    const detail = `${check.checker}/${rule}: ${summary} Events: ${events.join(', ')}.`;
    return `<failure type="${escapeXml(`${check.checker}/${rule}`)}" message="${escapeXml(summary)}">${escapeXml(detail)}</failure>`;
  });
  // One failure a case is what readers of this format count on: the first is told in full, the others in its case's output.
  const further = failures.length - 1 + countViolations(check) - check.violations.length;
  const rest =
    failures.length > 0 && further > 0
      ? [`<system-err>${escapeXml(pluralize(further, 'further violation'))}</system-err>`]
      : [];
  return { name: check.checker, children: [...failures.slice(0, 1), ...observed, ...rest] };
}

/** The output of a case, line by line; none where there is nothing to say. */
function systemOut(lines: readonly string[]): string[] {
  const nonEmpty = lines.filter((line) => line !== '');
  return nonEmpty.length === 0 ? [] : [`<system-out>${escapeXml(nonEmpty.join('\n'))}</system-out>`];
}

/** What else failed than what a check's own case tells. */
function expectationCase(report: Report): TestCase {
  const name = 'expectation';
  const { broken, asExpected, unmet, expected, silent, because } = report;
  const caveats = systemOut(caveatsOf(report));
  const steps = unmet.map(({ where, summary }) => `${where}: ${summary}`);
  const endedEarly = silent === undefined ? [] : [`The run ended early: ${silent}`];
  const detail = escapeXml([because, ...endedEarly, ...steps, rerunCommandOf(report)].join('\n'));
  if (broken !== undefined) {
    const error = `<error type="broken" message="${escapeXml(broken)}">${detail}</error>`;
    return { name, children: [error, ...caveats] };
  }
  const violated = violatedRulesOf(report.checks);
  const expectedRules = typeof expected === 'string' ? [] : expected.fail;
  const isReportedByCheck = steps.length === 0 && violated.some((rule) => !expectedRules.includes(rule));
  const isExpectedRuleMissing = expectedRules.some((rule) => !violated.includes(rule));
  if (asExpected || (isReportedByCheck && !isExpectedRuleMissing)) return { name, children: caveats };
  const actual = report.verdict === 'fail' ? `fail: ${violated.join(', ')}` : report.verdict;
  const message = steps[0] ?? `expected ${formatExpectedVerdict(expected)}, came to ${actual}`;
  const failure = `<failure type="${report.verdict}" message="${escapeXml(message)}">${detail}</failure>`;
  return { name, children: [failure, ...caveats] };
}
