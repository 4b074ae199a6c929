/**
 * An annotation stands for one thing to fix: a rule, a requirement, or else a result that has neither. However many runs show
 * it, it appears once, with the command that repeats the first of them.
 */

import { findingIdOf, ruleOfFinding } from '../../../checkers/base/finding-id.js';
import { mayFollowFrom } from '../../../checkers/base/violation-order.js';
import { maskReportText } from '../../history/output-masking.js';
import { fileOfScenarioPath } from '../../support/scenario-path.js';
import { truncateText } from '../../support/text/format-text.js';
import { pluralize } from '../../support/text/pluralize.js';
import { escapeTerminalData } from '../escape.js';
import { deriveReportOutcome } from '../outcome.js';
import { formatSeedSuffix, formatUnmetExpectation, type Report, reportTitle, rerunCommandOf } from '../report.js';
import { expectsShould, findOwnerOfRule, type RequirementResult, unmetFindingOf } from '../requirements.js';
import { firstViolationPerRule } from '../violations.js';
import type { ExcuseTest } from './junit.js';

export interface GithubAnnotation {
  level: 'error' | 'warning';
  title: string;
  message: string;
  /** The shell command that repeats it, with its secrets masked. */
  command: string;
  file?: string | undefined;
  line?: number | undefined;
}

/** What `conform` knows beyond its reports. */
export interface SuiteFindings {
  isExcused?: ExcuseTest | undefined;
  requirements?: readonly RequirementResult[] | undefined;
  /** The runs that missed the expectation of a `should`. */
  warnings?: readonly Report[] | undefined;
}

/** One thing to fix, as one run shows it. */
interface RunProblem extends Pick<GithubAnnotation, 'level' | 'title' | 'line'> {
  /** Equal for the same problem in different runs. */
  key: string;
  summary: string;
  report: Report;
  requirement?: RequirementResult | undefined;
}

/** GitHub displays at most this many annotations of each level per step. */
const MAX_ANNOTATIONS = 10;
/** The runner cuts the text of an annotation at this length, after it has undone `escapeData`. */
const MAX_BODY_LENGTH = 4096;
const MIN_MESSAGE_LENGTH = 100;

/** Returns the annotations of the reports that are neither as expected nor excused. Those of rules come first. */
export function annotateReports(reports: readonly Report[], suite: SuiteFindings = {}): GithubAnnotation[] {
  const failing = reports.filter((report) => !report.asExpected && !suite.isExcused?.(report));
  const violations = new Map(failing.map((report) => [report, omitEffectsOfExit(listViolations(report, suite))]));
  const ofRules = [...violations.values()].flat();
  const named = new Set(ofRules.map(({ requirement }) => requirement));
  const others = failing
    .filter((report) => !violations.get(report)!.some(isExit))
    .flatMap((report) => listOtherProblems(report, violations.get(report)!.length > 0, suite))
    .filter(({ requirement }) => requirement === undefined || !named.has(requirement));
  const warnings = (suite.warnings ?? []).flatMap((report) => listWarnings(report, suite));
  return [...Map.groupBy([...ofRules, ...others, ...warnings], ({ key }) => key).values()].map(toAnnotation);
}

function isExit({ key }: RunProblem): boolean {
  return ruleOfFinding(key) === 'protocol/died';
}

/** A node that exits also leaves requests unanswered and work undone, but there is only one thing to fix. */
function omitEffectsOfExit(violations: RunProblem[]): RunProblem[] {
  const exit = violations.findIndex(isExit);
  return violations.filter(({ key }, i) => exit < 0 || i <= exit || !mayFollowFrom(key, violations[exit].key));
}

function listViolations(report: Report, { isExcused, requirements = [] }: SuiteFindings): RunProblem[] {
  const expected = typeof report.expected === 'string' ? [] : report.expected.fail;
  return firstViolationPerRule(report.checks).flatMap(({ checker, violation, number }) => {
    const rule = `${checker}/${violation.rule}`;
    const id = findingIdOf(checker, violation);
    if (expected.includes(rule) || isExcused?.(report, id)) return [];
    return {
      level: 'error',
      key: id,
      title: id,
      summary: `fail: ${violation.summary}`,
      report,
      requirement: findOwnerOfRule(requirements, id),
      line: number === 1 ? report.line : undefined,
    };
  });
}

/** Returns the requirement of the first unmet step, or else the outcome of a run in which no rule explains it. */
function listOtherProblems(report: Report, hasViolations: boolean, suite: SuiteFindings): RunProblem[] {
  const unmet = report.unmet.find((one) => !suite.isExcused?.(report, unmetFindingOf(one)));
  if (unmet?.requirement === undefined) return hasViolations ? [] : [describeOutcome(report)];
  return [describeUnmet(report, unmet, suite.requirements)];
}

function describeUnmet(
  report: Report,
  unmet: Report['unmet'][number],
  requirements: SuiteFindings['requirements'],
): RunProblem {
  const title = `requirement ${unmet.requirement}`;
  const requirement = requirements?.find(({ name }) => name === unmet.requirement);
  const summary = `missed: ${formatUnmetExpectation(report, unmet)}`;
  return { level: 'error', key: title, title, summary, report, requirement };
}

function describeOutcome(report: Report): RunProblem {
  const { kind, summary } = deriveReportOutcome(report);
  const title = reportTitle(report);
  return {
    level: kind === 'unknown' ? 'warning' : 'error',
    // A node that cannot start breaks every scenario in the same way.
    key: `${kind} ${kind === 'broken' ? summary : (report.file ?? title)}`,
    title,
    summary: `${kind}: ${summary}`,
    report,
    line: report.line,
  };
}

function listWarnings(report: Report, { requirements = [] }: SuiteFindings): RunProblem[] {
  return report.unmet
    .filter((unmet) => expectsShould(requirements, unmet))
    .slice(0, 1)
    .map((unmet) => ({ ...describeUnmet(report, unmet, requirements), level: 'warning' }));
}

function toAnnotation(same: readonly RunProblem[]): GithubAnnotation {
  const { level, title, summary, report, requirement, line } = same[0];
  const others = same.length > 1 ? `, and in ${pluralize(same.length - 1, 'other run')}` : '';
  const isSaidByTitle = title === reportTitle(report) && others === '';
  const lines = [
    summary,
    ...(requirement ? [`Requirement ${requirement.name}: "${requirement.sentence}"`] : []),
    ...(isSaidByTitle ? [] : [`Seen in "${reportTitle(report)}"${formatSeedSuffix(report)}${others}.`]),
  ];
  return { level, title, message: lines.join('\n'), command: rerunCommandOf(report), file: report.file, line };
}

/** Renders workflow commands. `locate` returns a file's path in the user's repository, or undefined if it is not part of it. */
export function renderGithubAnnotations(
  annotations: readonly GithubAnnotation[],
  locate: (file: string) => string | undefined,
): string {
  const shown = [...Map.groupBy(annotations, ({ level }) => level).values()].flatMap((same) =>
    same.slice(0, MAX_ANNOTATIONS),
  );
  const commands = shown.map(({ level, title, message, command, file, line }) => {
    const path = file === undefined ? undefined : locate(fileOfScenarioPath(file));
    const properties = Object.entries({ file: path, line: path && line, title: maskReportText(title) })
      .filter(([, value]) => value !== undefined)
      .map(([name, value]) => `${name}=${escapeProperty(String(value))}`);
    return `::${level} ${properties.join(',')}::${escapeData(formatBody(message, command))}\n`;
  });
  return commands.join('');
}

/** Shortens the message, so that the runner does not cut the command. Part of a command could do something else than the whole. */
function formatBody(message: string, command: string): string {
  const repeat = toPrintable(`\nRepeat it with: ${command}`);
  const fits = repeat.length <= MAX_BODY_LENGTH - MIN_MESSAGE_LENGTH;
  const ending = fits ? repeat : '\nThe command that repeats it is too long to show here. See the log.';
  return truncateText(toPrintable(maskReportText(message)), MAX_BODY_LENGTH - ending.length) + ending;
}

function toPrintable(text: string): string {
  return text.split('\n').map(escapeTerminalData).join('\n');
}

/** Applies the escaping that GitHub's workflow commands require to a printable text. */
function escapeData(text: string): string {
  return text.replaceAll('%', '%25').replaceAll('\n', '%0A');
}

function escapeProperty(text: string): string {
  return escapeData(toPrintable(text)).replaceAll(':', '%3A').replaceAll(',', '%2C');
}
