import { findingIdOf } from '../../../checkers/base/finding-id.js';
import type { Verdict } from '../../../checkers/base/verdict.js';
import { violationsInReportOrder } from '../../../checkers/base/violation-order.js';
import { violatedRules } from '../../../checkers/verdict/expected-verdict.js';
import { maskReportText } from '../../history/output-masking.js';
import { fileOfScenarioPath } from '../../support/scenario-path.js';
import { pluralize } from '../../support/text/pluralize.js';
import { escapeXml, escapeXmlData } from '../escape.js';
import { deriveReportOutcome } from '../outcome.js';
import {
  caveatsOf,
  formatExpectedVerdict,
  mergeSections,
  type Report,
  reportTitle,
  rerunCommandOf,
  scenarioNameOf,
} from '../report.js';
import type { RequirementResult } from '../requirements.js';
import { explainUnknown, formatUncheckedRules } from '../terminal/check-table.js';
import { renderTerminalReport } from '../terminal/terminal-report.js';
import { countViolations } from '../violations.js';

/** Returns whether a baseline excuses one finding of a run, given by its ID, or by default the whole run. */
export type ExcuseTest = (report: Report, finding?: string) => boolean;

interface CaseOptions {
  textOf(report: Report): string;
  isExcused: ExcuseTest;
}

const EXCUSED = 'a known failure, which the baseline excuses';

/**
 * Renders JUnit XML that is valid under the schema of Jenkins' xUnit plugin (junit-10.xsd).
 *
 * Each run is a suite and each check is a test case. An extra case, `expectation`, reports what no check can: an unmet
 * step, an expected violation that did not occur, or a broken run. Each failure therefore counts once. A check that
 * fails as expected is not a failure, and an undecided check is skipped with its reason. Caveats go into a case's
 * output, because CI servers show nothing else for a passing case. The failure of a run's first violation has the text of
 * the terminal, which `textOf` returns. What a baseline excuses is skipped, because it does not affect the exit code. The named
 * requirements of a conformance test follow as a suite of their own.
 */
export function renderJunit(
  reports: readonly Report[],
  skipped: readonly SkippedSuite[] = [],
  textOf = (report: Report) => renderTerminalReport(report, undefined),
  isExcused: ExcuseTest = () => false,
  requirements: readonly RequirementResult[] = [],
  nameOf = (report: Report) => scenarioNameOf(report.file ?? ''),
): string {
  const names = new Map<string, number>();
  const suites = reports.map((report) => {
    const name = reportTitle(report);
    const nth = (names.get(toClassName(name)) ?? 0) + 1;
    names.set(toClassName(name), nth);
    // GitLab drops test cases with duplicate names.
    return renderSuite(report, nth === 1 ? name : `${name} (${nth})`, { textOf, isExcused });
  });
  suites.push(...skipped.map(renderSkippedSuite));
  const failing = reports.flatMap((report) => (report.asExpected || isExcused(report) ? [] : nameOf(report)));
  const cases = requirements.map((requirement) => requirementCase(requirement, failing));
  if (cases.length > 0) suites.push(renderPlainSuite('requirements', cases, 0));
  return renderDocument(
    suites,
    reports.reduce((sum, { seconds = 0 }) => sum + seconds, 0),
  );
}

/** A search over many seeds. */
export interface SearchSuite {
  name: string;
  seconds: number;
  /** The report as the terminal prints it. */
  text: string;
  /** Absent if the search went as expected. */
  problem?: { element: 'failure' | 'error'; type: string; message: string } | undefined;
}

/** Renders a search as one test case, whose name is the same whatever it finds, so that a CI server can track it. */
export function renderSearchJunit({ name, seconds, text, problem }: SearchSuite): string {
  const { element, type = '', message = '' } = problem ?? {};
  const children =
    element === undefined
      ? systemOut([text])
      : [`<${element} type="${escapeXmlData(type)}" message="${escapeXml(message)}">${escapeXml(text)}</${element}>`];
  return renderDocument([renderPlainSuite(name, [{ name: 'explore', children }], seconds)], seconds);
}

function renderDocument(suites: readonly { text: string; totals: Totals }[], time: number): string {
  const total = (attribute: keyof Totals): number => suites.reduce((sum, { totals }) => sum + totals[attribute], 0);
  // Jenkins' schema allows `skipped` on a suite, but not on the root element.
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

/** Something that did not run, and so has no report. */
export interface SkippedSuite {
  name: string;
  why: string;
}

function renderSkippedSuite({ name, why }: SkippedSuite): { text: string; totals: Totals } {
  return renderPlainSuite(name, [{ name: 'expectation', children: [`<skipped message="${escapeXml(why)}"/>`] }], 0);
}

/** A `must` fails only if it is certainly broken in one of the `failing` scenarios, which affect the exit code. */
function requirementCase(requirement: RequirementResult, failing: readonly string[]): TestCase {
  const { name, level, status, sentence, link, why = '', failedIn } = requirement;
  if (status === 'passed') return { name, children: systemOut([sentence, link]) };
  const text = escapeXml([sentence, link, ...(failedIn ? [`In ${failedIn[0]}, ${why}`] : [])].join('\n'));
  if (status === 'broken' && level === 'must' && failedIn!.some((scenario) => failing.includes(scenario)))
    return { name, children: [`<failure type="requirement" message="${escapeXml(sentence)}">${text}</failure>`] };
  const reasons = { 'not-tested': `not tested: ${why}`, suspected: 'suspected to be broken', broken: EXCUSED };
  const message = failedIn && level === 'should' ? 'a warning, which does not affect the exit code' : reasons[status];
  return { name, children: [`<skipped message="${escapeXml(message)}">${text}</skipped>`] };
}

function renderPlainSuite(name: string, cases: readonly TestCase[], seconds: number): { text: string; totals: Totals } {
  const totals = countResults(cases);
  const time = seconds.toFixed(3);
  const text = [
    `  <testsuite ${formatAttributes({ name, ...totals, time })}>`,
    ...cases.map((testCase) => renderTestCase(name, testCase, time)),
    '  </testsuite>',
  ].join('\n');
  return { text, totals };
}

function countResults(cases: readonly TestCase[]): Totals {
  const count = (element: string): number =>
    cases.filter((c) => c.children.some((t) => t.startsWith(`<${element}`))).length;
  return { tests: cases.length, failures: count('failure'), errors: count('error'), skipped: count('skipped') };
}

function formatAttributes(values: Record<string, string | number>): string {
  return Object.entries(values)
    .map(([key, value]) => `${key}="${(key === 'name' ? escapeXml : escapeXmlData)(String(value))}"`)
    .join(' ');
}

function renderSuite(report: Report, name: string, options: CaseOptions): { text: string; totals: Totals } {
  // The failed checks swap places, so that a CI server leads with the same violation as the terminal.
  const names = new Set(violationsInReportOrder(report.checks).map(({ checker }) => checker));
  const hasFailed = ({ violations }: Verdict) => violations.length > 0;
  const failed = [...names].flatMap((name) => report.checks.filter((one) => one.checker === name && hasFailed(one)));
  const checks = report.checks.map((check) => (hasFailed(check) ? failed.shift()! : check));
  const cases = [...checks.map((check) => checkCase(report, check, options)), expectationCase(report, options)];
  const totals = countResults(cases);
  const time = (report.seconds ?? 0).toFixed(3);
  const { file = report.history } = report;
  const attributes = formatAttributes({
    name,
    ...totals,
    time,
    ...(file !== undefined && { file: fileOfScenarioPath(file) }),
  });
  const properties = {
    outcome: deriveReportOutcome(report).kind,
    ...(report.system !== '' && { system: report.system, seed: report.seed }),
    ...(report.history !== undefined && { history: report.history }),
    again: rerunCommandOf(report),
    ...mergeSections(report, 'columns'),
  };
  const text = [
    `  <testsuite ${attributes}>`,
    '    <properties>',
    ...Object.entries(properties).map(
      ([key, value]) => `      <property name="${key}" value="${escapeXmlData(String(value))}"/>`,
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

/** Jenkins takes what precedes the last dot for a package, so it would call `a.edn` just `edn`. A secret must be masked while it is whole. */
function toClassName(suiteName: string): string {
  return maskReportText(suiteName).replaceAll('.', '_');
}

/** `time` is the run's duration for the `expectation` case, and zero for the others. */
function renderTestCase(suiteName: string, { name, children }: TestCase, time: string): string {
  const open = `    <testcase classname="${escapeXml(toClassName(suiteName))}" name="${escapeXmlData(name)}" time="${time}"`;
  if (children.length === 0) return `${open}/>`;
  return [`${open}>`, ...children.map((child) => `      ${child}`), '    </testcase>'].join('\n');
}

function checkCase(report: Report, check: Verdict, { textOf, isExcused }: CaseOptions): TestCase {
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
        `<skipped message="${escapeXmlData(check.reason ?? 'unknown')}">${escapeXml(explainUnknown(check))}</skipped>`,
        ...observed,
      ],
    };
  const expected = typeof report.expected === 'string' ? [] : report.expected.fail;
  const unexpected = violationsInReportOrder([check]).filter(({ name }) => !expected.includes(name));
  const [headline] = violationsInReportOrder(report.checks);
  const unexcused = unexpected.filter(({ violation }) => !isExcused(report, findingIdOf(check.checker, violation)));
  if (unexpected.length > 0 && unexcused.length === 0) {
    const skipped = `<skipped message="${EXCUSED}">${escapeXml(unexpected[0].violation.summary)}</skipped>`;
    return { name: check.checker, children: [skipped, ...observed] };
  }
  const failures = unexcused.map(({ violation }) => {
    const { rule, summary, events } = violation;
    const detail =
      violation === headline?.violation
        ? textOf(report)
        : `${check.checker}/${rule}: ${summary} Events: ${events.join(', ')}.`;
    return `<failure type="${escapeXmlData(`${check.checker}/${rule}`)}" message="${escapeXml(summary)}">${escapeXml(detail)}</failure>`;
  });
  // JUnit readers expect one failure per case. The first violation becomes the failure and the others are counted.
  const further = failures.length - 1 + countViolations(check) - check.violations.length;
  const rest =
    failures.length > 0 && further > 0
      ? [`<system-err>${escapeXml(pluralize(further, 'further violation'))}</system-err>`]
      : [];
  return { name: check.checker, children: [...failures.slice(0, 1), ...observed, ...rest] };
}

/** Returns a `system-out` element with the nonempty lines, or nothing if there are none. */
function systemOut(lines: readonly string[]): string[] {
  const nonEmpty = lines.filter((line) => line !== '');
  return nonEmpty.length === 0 ? [] : [`<system-out>${escapeXml(nonEmpty.join('\n'))}</system-out>`];
}

/** Builds the case that reports every failure that is not already reported by a check's own case. */
function expectationCase(report: Report, { isExcused }: CaseOptions): TestCase {
  const name = 'expectation';
  const { broken, asExpected, unmet, expected, silent, because } = report;
  const { kind } = deriveReportOutcome(report);
  const caveats = systemOut(caveatsOf(report));
  const steps = unmet.map(({ where, summary }) => `${where}: ${summary}`);
  const endedEarly = silent === undefined ? [] : [`The run ended early: ${silent}`];
  const alsoBroken = broken === undefined || kind !== 'missed' ? [] : [`The run broke: ${broken}`];
  const detail = escapeXml([because, ...endedEarly, ...alsoBroken, ...steps, rerunCommandOf(report)].join('\n'));
  if (isExcused(report)) return { name, children: [`<skipped message="${EXCUSED}">${detail}</skipped>`, ...caveats] };
  // If the outcome is `fail`, the check's own case has the failure, and this one adds that the run broke.
  if (broken !== undefined && kind !== 'missed') {
    const type = kind === 'unreadable' ? kind : 'broken';
    return { name, children: [`<error type="${type}" message="${escapeXml(broken)}">${detail}</error>`, ...caveats] };
  }
  const violated = violatedRules(report.checks);
  const expectedRules = typeof expected === 'string' ? [] : expected.fail;
  const isReportedByCheck = steps.length === 0 && violated.some((rule) => !expectedRules.includes(rule));
  const isExpectedRuleMissing = expectedRules.some((rule) => !violated.includes(rule));
  if (asExpected || (isReportedByCheck && !isExpectedRuleMissing)) return { name, children: caveats };
  const actual = report.verdict === 'fail' ? `fail: ${violated.join(', ')}` : report.verdict;
  const message = steps[0] ?? `expected ${formatExpectedVerdict(expected)}, got ${actual}`;
  const failure = `<failure type="${kind}" message="${escapeXml(message)}">${detail}</failure>`;
  return { name, children: [failure, ...caveats] };
}
