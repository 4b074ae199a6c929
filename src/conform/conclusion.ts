/** Chooses the one thing to fix next, and formats the verbose report of `conform`. report/brief-verdict.ts begins the short one. */

import { findingIdOf } from '../../checkers/base/finding-id.js';
import { isLikelyRootCause, violationsInReportOrder } from '../../checkers/base/violation-order.js';
import { type ConformanceRun, isInconclusive } from '../app/run/conformance-run.js';
import type { ExcuseTest } from '../report/ci/junit.js';
import { escapeTerminal, quoteShellWord } from '../report/escape.js';
import { formatDetailLines } from '../report/explainer.js';
import { isExplainedByTraffic } from '../report/explanation/step.js';
import { formatNodeStates } from '../report/node-states.js';
import { deriveReportOutcome } from '../report/outcome.js';
import { formatUnmetExpectation, type Report, rerunCommandOf, scenarioNameOf } from '../report/report.js';
import { findOwnerOfRule, type RequirementResult } from '../report/requirements.js';
import { formatFailureScreen } from '../report/terminal/failure-screen.js';
import type { TextLayout } from '../report/terminal/layout.js';
import { PLAIN_LAYOUT } from '../report/terminal/layout.js';
import { firstViolationPerRule } from '../report/violations.js';
import { splitMessageLines } from '../support/text/plain-text.js';
import { pluralize } from '../support/text/pluralize.js';
import { GENERATED_SEARCH } from './baseline/gaps.js';
import type { ConformanceResults } from './conform-hooks.js';
import { hasFailed, quoteRequirement } from './report/render-requirements.js';
import { formatSummaryText } from './report/render-summary.js';
import type { ConformanceSummary } from './report/summary.js';
import { formatConformanceTable } from './report/table.js';

/** Formats the table of failures, if there are any, what was and was not tested, and the generated search. */
export function formatConformanceResults(
  { runs, summary, additions, formatAppendix }: ConformanceResults,
  layout: TextLayout,
): string {
  const table = additions?.replacesTable ? '' : formatConformanceTable(runs, layout);
  return `${table === '' ? '' : `${table}\n`}${formatSummaryText(summary, layout, additions)}${formatAppendix?.(layout) ?? ''}`;
}

/** Returns true if the run by itself makes `conform` fail. A run that is merely undecided or a known failure does not. */
export function failsConformance(run: ConformanceRun, isExcused: ExcuseTest | undefined): boolean {
  if (isInconclusive(run)) return true;
  if (isExcused?.(run.report)) return false;
  return !run.report.asExpected && deriveReportOutcome(run.report).kind !== 'unknown';
}

/** Returns the easiest run that makes the test fail, or else the easiest one that did not pass. */
export function chooseRunToFix(
  runs: readonly ConformanceRun[],
  isExcused: ExcuseTest | undefined,
): ConformanceRun | undefined {
  const unpassed = runs.filter(({ report, interrupted }) => !report.asExpected && interrupted !== true);
  return (
    unpassed.find((run) => failsConformance(run, isExcused)) ??
    unpassed.find(({ report }) => !isExcused?.(report)) ??
    unpassed.find((run) => failsConformance(run, undefined)) ??
    unpassed[0]
  );
}

/** Suggests one thing to fix, with its traffic if `layout` is given. If there is none, claims success only for what ran. */
export function formatConformanceConclusion(
  runs: readonly ConformanceRun[],
  suiteSummary: ConformanceSummary,
  isExcused: ExcuseTest | undefined,
  program: readonly string[],
  layout?: TextLayout,
): string {
  const first = chooseRunToFix(runs, isExcused);
  if (first === undefined) return formatSuccess(suiteSummary);
  const { host, derived } = suiteSummary;
  const { history, checks, broken, showFlags = [] } = first.report;
  const hasViolation = checks.some(({ violations }) => violations.length > 0);
  const showCommand = [...program, 'show', history ?? '', ...(hasViolation ? ['--violation', '1', ...showFlags] : [])]
    .map(quoteShellWord)
    .join(' ');
  const { kind, summary } = deriveReportOutcome(first.report);
  const commands = [
    ...formatNodeStates(first.report.nodeStates, layout ?? PLAIN_LAYOUT),
    ...(history === undefined ? [] : [showCommand]),
    ...(host === 'sim' || first.report.sections?.some(({ isRepeatable }) => isRepeatable)
      ? [rerunCommandOf(first.report)]
      : []),
  ];
  // The title of a derived scenario names the fault and its place.
  const isDerived = derived?.scenarios.includes(scenarioNameOf(first.report.file!));
  const title = isDerived ? [`Scenario ${first.number}: ${first.report.scenario}`] : [];
  // This has the hint for a node that was started with the wrong transport.
  const cause =
    kind === 'fail' && broken !== undefined ? splitMessageLines(`The run could not complete: ${broken}`) : [];
  const head = [
    ...splitMessageLines(`Fix next: ${summary}`),
    ...cause,
    ...title,
    ...quoteRequirementOf(first.report, suiteSummary),
  ].map(escapeTerminal);
  const steps = first.report.explanations?.[0]?.steps ?? [];
  const violation = firstViolationPerRule(checks)[0]?.violation;
  const details = violation && formatDetailLines(violation, layout ?? PLAIN_LAYOUT);
  if (details !== undefined) {
    const screen = { head: [...head, ...details.evidence], steps, tail: [...details.choices, ...commands] };
    return formatFailureScreen(screen, layout ?? PLAIN_LAYOUT).trimEnd();
  }
  if (layout === undefined || !isExplainedByTraffic(steps)) return [...head, ...commands].join('\n');
  return formatFailureScreen({ head, steps, tail: commands }, layout).trimEnd();
}

/** Returns the name under which requirements and baselines list a run. */
export function nameScenarioOf(report: Report, search: ConformanceResults['search']): string {
  return search?.failures.includes(report) ? GENERATED_SEARCH : scenarioNameOf(report.file ?? '');
}

/** Returns the lines that quote the requirement which explains a failed run best, and link to it. They are not escaped. */
export function quoteRequirementOf(
  report: Report,
  { requirements = [] }: ConformanceSummary,
  scenario?: string,
): string[] {
  const { requirement, step } = chooseRequirementToQuote(report, requirements, scenario);
  if (requirement === undefined) return [];
  // The quote makes sense only beside its step.
  const isInSummary = step === undefined || (step === report.unmet[0] && deriveReportOutcome(report).kind === 'missed');
  return [
    ...(isInSummary ? [] : splitMessageLines(`Also: ${formatUnmetExpectation(report, step)}`)),
    `Requirement ${quoteRequirement(requirement)}`,
    requirement.link,
  ];
}

/**
 * Chooses the requirement of a failed run's first unmet step, of its first violation, or of a later step. Failing those, it chooses one
 * that the scenario has broken, or else the only suspected one. `step` is set if a step names it.
 */
export function chooseRequirementToQuote(
  report: Report,
  requirements: readonly RequirementResult[],
  scenario = scenarioNameOf(report.file ?? ''),
): { requirement: RequirementResult | undefined; step?: Report['unmet'][number] } {
  const failed = requirements.filter(({ failedIn }) => failedIn?.includes(scenario));
  const [first] = violationsInReportOrder(report.checks);
  const owner = first && findOwnerOfRule(failed, findingIdOf(first.checker, first.violation));
  // A node that exits or never replies fails a step, whatever that step is about.
  if (owner !== undefined && (isLikelyRootCause(first.name) || first.name === 'progress/unanswered'))
    return { requirement: owner };
  const step = report.unmet.find(({ requirement }) => requirement !== undefined);
  const named = requirements.filter(hasFailed).find(({ name }) => name === step?.requirement);
  if (step !== undefined && named !== undefined && (step === report.unmet[0] || owner === undefined))
    return { requirement: named, step };
  const onlyCandidate = failed.length === 1 ? failed[0] : undefined;
  return { requirement: owner ?? failed.find(({ status }) => status === 'broken') ?? onlyCandidate };
}

function formatSuccess({ scenarios, notRun, notSupported }: ConformanceSummary): string {
  const { passed, started, warned = 0 } = scenarios;
  if (passed + warned < started || notRun.some(({ reason }) => reason === 'interrupted'))
    return 'Interrupted before all scenarios had run.';
  if (notSupported !== undefined && notRun.every(({ reason }) => reason === 'unsupported-feature'))
    return `All required scenarios passed. Not supported: ${notSupported.join(', ')}.`;
  if (warned > 0) return `No scenario failed. ${pluralize(warned, 'scenario')} gave a warning.`;
  return notRun.length === 0
    ? 'All scenarios passed.'
    : `All scenarios that ran passed (${scenarios.passed} of ${scenarios.total}).`;
}
