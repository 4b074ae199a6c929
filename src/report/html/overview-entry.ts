import type { History } from '../../history/history.js';
import { escapeXml } from '../escape.js';
import { deriveReportOutcome, type ReportOutcome } from '../outcome.js';
import {
  caveatsOf,
  describeOrigin,
  listInSections,
  type Report,
  type ReportWarning,
  reportTitle,
  rerunCommandOf,
  scenarioNameOf,
} from '../report.js';
import { firstViolationPerRule } from '../violations.js';
import { describeOutcome, renderChecksSection, renderViolationSection, ruleNameOf } from './sections.js';

/** One line of an overview. */
export interface OverviewRow {
  title: string;
  /** Where the result comes from, such as the host and the seed. */
  origin: string;
  /** The reason for the outcome. */
  sentence: string;
  /** The command that repeats the run. */
  rerun: string;
  /** The name by which a requirement refers to the run's scenario. */
  scenario?: string | undefined;
  /** The other rules that the run violated. */
  otherRules?: readonly string[];
  /** The run's page explains them. */
  warnings?: readonly ReportWarning[];
  /** The URL of the run's own page. */
  link?: string | undefined;
  /** HTML that the row expands to. */
  details?: string | undefined;
}

/** What an overview keeps of a run, so that its history can be released. */
export interface OverviewEntry extends OverviewRow {
  kind: ReportOutcome['kind'];
  /** The rule in the headline of a failed run's page, as `checker/rule`. */
  rule: string | undefined;
  asExpected: boolean;
  seed: number;
  /** The summary of the first violation of each rule. */
  summaries: ReadonlyMap<string, string>;
  /** The number of the first violation of each rule, by which a link finds it on the run's page. */
  numbers: ReadonlyMap<string, number>;
}

/** The most violation diagrams that the overview shows per history. */
const MAX_DIAGRAMS = 3;

export function createOverviewEntry(report: Report): OverviewEntry {
  const { kind } = deriveReportOutcome(report);
  const violations = firstViolationPerRule(report.checks);
  const summaries = new Map(violations.map((one) => [ruleNameOf(one), one.violation.summary]));
  const rule = kind === 'fail' ? [...summaries.keys()][0] : undefined;
  const line = report.line === undefined ? [] : [`line ${report.line}`];
  return {
    title: reportTitle(report),
    origin: [describeOrigin(report), ...line].filter(Boolean).join(', '),
    sentence: rule === undefined ? describeOutcome(report) : summaries.get(rule)!,
    rerun: rerunCommandOf(report),
    scenario: report.file && scenarioNameOf(report.file),
    otherRules: [...summaries.keys()].filter((other) => other !== rule),
    warnings: listInSections(report, 'warnings'),
    kind,
    rule,
    asExpected: report.asExpected,
    seed: report.seed,
    summaries,
    numbers: new Map(violations.map((one) => [ruleNameOf(one), one.number])),
  };
}

/** Returns a key that is equal for the runs that an overview lists together. */
export function overviewGroupKey({ kind, rule, asExpected }: OverviewEntry): string {
  return `${kind} ${rule ?? ''} ${asExpected}`;
}

/**
 * Renders a run's caveats, violations and checks, which keep the overview useful when it is copied without its pages. `history`
 * is undefined if it could not be read.
 */
export function renderOverviewDetails(report: Report, history: History | undefined): string {
  const isFailure = deriveReportOutcome(report).kind === 'fail';
  const violations = history === undefined ? [] : firstViolationPerRule(report.checks).slice(0, MAX_DIAGRAMS);
  // An exploration lists a run under each of its rules, so the row may name any of them.
  const isInHeadline = isFailure && violations.length === 1;
  return [
    ...caveatsOf(report).map((caveat) => `<p>${escapeXml(caveat)}</p>`),
    ...violations.map((one) => renderViolationSection(history!, one, { isInHeadline, hasTimeline: false })),
    ...(report.checks.length === 0 ? [] : [renderChecksSection(report)]),
  ].join('\n');
}
