import { findingIdOf } from '../../../checkers/base/finding-id.js';
import { endSentence } from '../../../checkers/base/findings.js';
import type { Violation } from '../../../checkers/base/verdict.js';
import { matchesExpectedVerdict, violatedRules } from '../../../checkers/verdict/expected-verdict.js';
import type { History } from '../../history/history.js';
import { traitsOf } from '../../history/traits.js';
import { collapseRepeats, joinWithAnd, truncateText } from '../../support/text/format-text.js';
import { splitMessageLines } from '../../support/text/plain-text.js';
import { pluralize } from '../../support/text/pluralize.js';
import { formatShortProof } from '../certificate.js';
import { escapeTerminal, quoteShellWord } from '../escape.js';
import { formatDetailLines } from '../explainer.js';
import { isExplainedByTraffic } from '../explanation/step.js';
import { formatNodeStates } from '../node-states.js';
import { deriveReportOutcome, OUTCOME_LABELS, type ReportOutcome } from '../outcome.js';
import {
  caveatsOf,
  describeOrigin,
  formatExpectedVerdict,
  formatSeedSuffix,
  formatUnmetExpectation,
  listInSections,
  type Report,
  type ReportSection,
  reportTitle,
  rerunCommandOf,
} from '../report.js';
import { formatThroughput, measurePacedThroughput } from '../throughput.js';
import { firstViolationPerRule } from '../violations.js';
import { formatCheckTable, formatMissingEvidence } from './check-table.js';
import { formatEventLine } from './event-line.js';
import { formatExerciseLine } from './exercise-line.js';
import { formatExplanationSteps, hasCauseSteps } from './explanation-steps.js';
import {
  type FailureScreen,
  formatFailureScreen,
  formatOtherFindings,
  formatTrafficCommand,
  joinSections,
} from './failure-screen.js';
import { abridgeLines, PLAIN_LAYOUT, type TextLayout, wrapOnTerminal, wrapText } from './layout.js';
import { outcomeColor } from './palette.js';
import { describeStalls } from './stall-list.js';
import { formatStatistics } from './statistics-lines.js';

/**
 * Renders a report: the result, what ran, statistics, one entry per check, the violations with
 * their events, and commands to inspect and rerun. `history` is undefined if the run broke before recording began.
 * A failure is cut to one screen, unless the layout is verbose.
 */
export function renderTerminalReport(
  report: Report,
  history: History | undefined,
  layout: TextLayout = PLAIN_LAYOUT,
): string {
  if (isCutToScreen(report, layout)) return formatFailureScreen(buildFailureScreen(report, history, layout), layout);
  const sections = [
    formatQualifiedHeadline(report, layout),
    formatHeading(report, layout),
    history === undefined || omits(report, 'statistics')
      ? []
      : [
          ...formatStatistics(history, layout),
          ...formatExercise(report, layout),
          ...formatPace(report, history, layout),
        ],
    listInSections(report, 'output')
      .filter((line) => line.trim() !== '')
      .map((line) => (layout.isVerbose ? line : truncateText(line, MAX_OUTPUT_LINE_LENGTH)))
      .flatMap((line) => wrapOnTerminal('  ', 4, line, layout, 2)),
    formatCheckTable(report, layout, ' (--json gives the reasons)'),
    history !== undefined && layout.isVerbose ? formatMissingEvidence(report, history, layout) : [],
    formatViolations(report, history, layout),
    formatWarnings(report, layout),
    formatUnmetExpectations(report, history, layout),
    formatNodeStates(report.nodeStates, layout),
    history === undefined || (report.asExpected && report.verdict !== 'fail')
      ? []
      : describeStalls(history).flatMap((line) => wrapText('  ', 4, line, layout, 2)),
    [...formatHistoryPointers(report), `rerun    ${rerunCommandOf(report)}`],
  ];
  return joinSections(
    layout.isVerbose ? sections : sections.map((lines) => abridgeLines(lines, MAX_SECTION_LINES, KEPT_LINES)),
  );
}

/** A part of a report, such as a final ledger, may grow with the run. Only a verbose report has all of a long one. */
const MAX_SECTION_LINES = 80;
const KEPT_LINES = 16;
const MAX_OUTPUT_LINE_LENGTH = 1000;

function omits(report: Report, part: NonNullable<ReportSection['omits']>[number]): boolean {
  return listInSections(report, 'omits').includes(part);
}

function formatWarnings(report: Report, layout: TextLayout): string[] {
  return listInSections(report, 'warnings').flatMap(({ text, lines }) => [
    ...wrapText('', 2, `WARNING, ${text}`, layout, 0),
    ...lines.map((line) => `  ${escapeTerminal(line)}`),
  ]);
}

/** Whether a report is a failure that is cut to one screen. Other outcomes need their checks to be understood. */
export function isCutToScreen(report: Report, { isVerbose }: TextLayout): boolean {
  const { kind } = deriveReportOutcome(report);
  return isVerbose !== true && (kind === 'fail' || (kind === 'missed' && report.unmet.length > 0));
}

/** Formats the evidence of the violation or the unmet expectation that a report begins with, and names its other findings. */
export function describeFirstFailure(report: Report, history: History | undefined, layout: TextLayout) {
  const violations = firstViolationPerRule(report.checks);
  const unmet = [...report.unmet];
  const first = deriveReportOutcome(report).kind === 'fail' ? violations.shift() : undefined;
  const steps = (first && report.explanations?.[0]?.steps) ?? [];
  const { evidence = [], choices = [] } = (first && formatDetailLines(first.violation, layout)) ?? {};
  const proof =
    first === undefined
      ? formatEvents(history, unmet.shift()?.events ?? [], layout)
      : formatShortProof(report.checks, first.checker, first.violation, !hasCauseSteps(steps)).flatMap((line) =>
          wrapText('  ', 4, line, layout, 2),
        );
  const others = [
    ...violations.map(({ checker, violation }) => ({
      name: findingIdOf(checker, violation),
      summary: violation.summary,
    })),
    ...unmet.map((one) => ({ name: `unmet expectation at ${formatUnmetExpectation(report, one)}` })),
  ];
  return { isViolation: first !== undefined, proof, evidence, steps, choices, others };
}

function buildFailureScreen(report: Report, history: History | undefined, layout: TextLayout): FailureScreen {
  const { isViolation, proof, evidence, steps, choices, others } = describeFirstFailure(report, history, layout);
  return {
    head: [
      ...formatQualifiedHeadline(report, layout),
      ...proof,
      ...wrapOnTerminal('found in ', 9, `${reportTitle(report)}: ${describeOrigin(report)}`, layout),
      ...(history === undefined ? [] : describeStalls(history)).flatMap((line) =>
        wrapText('stall    ', 9, line, layout),
      ),
      ...evidence,
    ],
    steps,
    tail: [
      ...formatNodeStates(report.nodeStates, layout),
      ...choices,
      ...formatOtherFindings(others, layout),
      ...(isViolation ? listInSections(report, 'commands') : []),
      ...formatNextCommand(report, isExplainedByTraffic(steps)),
    ],
  };
}

/** `show` says more about a history than a second check, and the library's scenario objects have no command to rerun. */
function formatNextCommand(report: Report, hasTraffic: boolean): string[] {
  const { history, again } = report;
  const canRerun = again.length > 0 && (again[0] !== 'check' || omits(report, 'inspect'));
  const inspect = formatInspectCommand(report);
  const traffic = hasTraffic && history !== undefined ? [formatTrafficCommand(report.program, history)] : [];
  if (!canRerun && inspect.length > 0) return [...traffic, ...inspect];
  const logs = report.hasUserPrograms === true ? " (the nodes' output is beside it)" : '';
  return [
    ...(history === undefined ? [] : [`history  ${escapeTerminal(history)}${logs}`]),
    ...traffic,
    ...(canRerun ? [`rerun    ${rerunCommandOf(report)}`] : []),
  ];
}

/** Indentation of the lines that continue or qualify the headline. */
const RESULT_INDENT = 6;

/** Formats the headline and everything that qualifies it. */
export function formatQualifiedHeadline(report: Report, layout: TextLayout): string[] {
  const { broken, silent, blamesSilence } = report;
  // A run that a node ended by dying exercised little, and saying so would only bury the error.
  const hasDied = broken !== undefined && violatedRules(report.checks).includes('protocol/died');
  const caveats = hasDied ? [] : caveatsOf(report);
  const lines = [...formatHeadline(report, layout), ...caveats.flatMap((text) => formatDetail(text, layout))];
  if (silent !== undefined)
    lines.push(...formatDetail(`The run ended early${blamesSilence ? '' : `: ${silent}`}.`, layout));
  const { kind } = deriveReportOutcome(report);
  // A bug that was found takes the headline, so a later failure of the harness gets its own line.
  if (broken === undefined || (kind !== 'fail' && kind !== 'missed')) return lines;
  if (hasDied) lines.push(...formatDetail(`The run could not complete: ${endSentence(broken)}`, layout));
  else lines.push(...formatLabeledLine('broken', OUTCOME_LABELS.broken, broken, layout));
  return lines;
}

/**
 * Formats the outcome and how it relates to the scenario's expectation. The label is consistent with the exit code:
 * PASS appears only with code 0, and UNKNOWN only with code 0 or 3.
 */
export function formatHeadline(report: Report, layout: TextLayout): string[] {
  const { verdict, expected, checks, unmet, broken, because, onTrust = [] } = report;
  const { kind, summary } = deriveReportOutcome(report);
  const label = OUTCOME_LABELS[kind];
  if (kind === 'broken' || kind === 'unreadable') return formatLabeledLine(kind, label, summary, layout);

  const details: string[] = [];
  if (kind === 'missed') {
    if (verdict === 'fail') details.push(`The expected violations did occur: ${endSentence(because)}`);
    if (verdict === 'unknown' && broken === undefined)
      details.push(`The verdict is also unknown: ${endSentence(because)}`);
  } else {
    if (expected !== 'pass')
      details.push(
        matchesExpectedVerdict(expected, verdict, checks)
          ? 'The scenario expects this result.'
          : `The scenario expects ${formatExpectedVerdict(expected)}.`,
      );
    if (unmet.length > 0) details.push(`The run also has ${pluralize(unmet.length, 'unmet expectation')}.`);
  }
  const qualifier = kind !== 'missed' && onTrust.length > 0 ? ' (black box)' : '';
  const quotesOutput = report.sections?.some((one) => one.quotesOutput);
  const [sentence, ...output] = quotesOutput ? splitMessageLines(summary) : [summary];
  const text = output.length > 0 ? sentence! : endSentence(kind === 'pass' ? describePass(report) : summary);
  return [
    ...formatLabeledLine(kind, `${label}${qualifier}`, text, layout),
    ...output.map((line) => `${' '.repeat(RESULT_INDENT)}${escapeTerminal(line)}`),
    ...details.flatMap((detail) => formatDetail(detail, layout)),
  ];
}

function describePass({ checks, notExercised }: Report): string {
  const passed = checks.filter((check) => check.verdict === 'pass');
  const level = passed.length === 1 ? passed[0]!.options.level : undefined;
  const counted = passed.length === 0 ? 'no rule was violated.' : `${pluralize(passed.length, 'check')} passed.`;
  const summary = typeof level === 'string' ? `${level} holds.` : counted;
  const unknown = checks.filter(({ checker, verdict }) => verdict === 'unknown' && !notExercised.includes(checker));
  return unknown.length === 0
    ? summary
    : `${summary} Not decided: ${unknown.map(({ checker }) => checker).join(', ')}.`;
}

export function formatLabeledLine(
  kind: ReportOutcome['kind'],
  label: string,
  text: string,
  layout: TextLayout,
): string[] {
  const prefix = `${outcomeColor(kind, layout.palette)(layout.palette.bold(label))}  `;
  // Further lines of a broken run's reason are a program's output, such as a stack trace, and must not be wrapped.
  const [sentence, ...output] = kind === 'broken' ? text.split('\n') : [text];
  return [
    ...wrapOnTerminal(prefix, RESULT_INDENT, collapseRepeats(sentence!), layout, label.length + 2),
    ...output.map((line) => `${' '.repeat(RESULT_INDENT)}${escapeTerminal(line)}`),
  ];
}

function formatDetail(text: string, layout: TextLayout): string[] {
  return wrapText(' '.repeat(RESULT_INDENT), RESULT_INDENT, text, layout);
}

function formatHeading(report: Report, layout: TextLayout): string[] {
  const title = wrapOnTerminal('', 2, reportTitle(report), layout, 0).map(layout.palette.bold);
  // Imported logs have neither nodes nor a seed.
  const nodes = report.nodes.length === 0 ? '' : ` with ${joinWithAnd(report.nodes)}`;
  const seed = report.nodes.length === 0 ? '' : formatSeedSuffix(report);
  return [...title, ...wrapText('', 2, `${report.system}${nodes} ${report.where}${seed}`, layout, 0)];
}

function formatExercise(report: Report, layout: TextLayout): string[] {
  const line = report.exercise && !omits(report, 'exercise') ? formatExerciseLine(report.exercise) : undefined;
  return line === undefined ? [] : wrapOnTerminal('  ', 4, line, layout, 2);
}

/** Formats the throughput of a workload with a rate. */
function formatPace(report: Report, history: History, layout: TextLayout): string[] {
  // Errors are ordinary results in Maelstrom's workloads, so successes per second would understate the rate.
  if (traitsOf(history.header.spec).toleratesErrors) return [];
  const throughput = omits(report, 'throughput') ? undefined : measurePacedThroughput(history);
  return throughput === undefined ? [] : wrapText('  ', 4, `throughput: ${formatThroughput(throughput)}`, layout, 2);
}

/** Limits that keep a verbose report readable. `touchstone show` prints the rest. */
const MAX_VIOLATIONS = 4;
const MAX_EVENTS_PER_VIOLATION = 6;

function formatViolations(report: Report, history: History | undefined, layout: TextLayout): string[] {
  const all = firstViolationPerRule(report.checks);
  // One explanation fills the screen.
  const first = report.explanations?.[0];
  const lines = all.slice(0, MAX_VIOLATIONS).flatMap(({ checker, violation, number, more }) => {
    const name = escapeTerminal(findingIdOf(checker, violation));
    const { evidence = [], choices = [] } = formatDetailLines(violation, layout) ?? {};
    const others = more > 0 ? layout.palette.dim(`  and ${more} more like it`) : '';
    return [
      `  ${layout.palette.bad(`${number}. ${name}`)}${others}`,
      ...wrapText('     ', 5, violation.summary, layout),
      ...formatShortProof(report.checks, checker, violation).flatMap((line) => wrapText('     ', 7, line, layout)),
      ...[...evidence, ...choices].map((line) => `     ${line}`),
      ...(number === first?.violation && hasCauseSteps(first.steps)
        ? formatExplanationSteps(first.steps, 5, layout)
        : formatEvents(history, violation.events, layout, selectShownEvents(checker, violation))),
    ];
  });
  const rest = all
    .slice(MAX_VIOLATIONS)
    .map(({ checker, violation, number }) => `${number}. ${findingIdOf(checker, violation)}`);
  return rest.length === 0 ? lines : [...lines, ...wrapText('  and ', 6, rest.join(', '), layout)];
}

/**
 * A violation of linearizability or of a user's rule can have many events before the operation that fails. That
 * operation is always shown, with the latest of the other events. Other checkers show their first events.
 */
function selectShownEvents(checker: string, { steps, events }: Violation): readonly number[] {
  const marked = steps.findLast(({ isFailing }) => isFailing);
  if (marked === undefined && checker !== 'linearizability') return events.slice(0, MAX_EVENTS_PER_VIOLATION);
  const failing = marked ?? steps.at(-1);
  const byPriority = new Set([...(failing?.events ?? []), ...[...events].reverse()]);
  return [...byPriority].slice(0, MAX_EVENTS_PER_VIOLATION).sort((a, b) => a - b);
}

function formatEvents(
  history: History | undefined,
  rows: readonly number[],
  layout: TextLayout,
  shown: readonly number[] = rows.slice(0, MAX_EVENTS_PER_VIOLATION),
): string[] {
  if (history === undefined) return [];
  const indented = { ...layout, width: layout.width - 4 };
  const lines = shown.map((row) => `    ${formatEventLine(history, row, indented)}`);
  const omitted = rows.length - shown.length;
  if (omitted > 0) lines.push(layout.palette.dim(`     ... and ${pluralize(omitted, 'more event')}`));
  return lines;
}

export function formatUnmetExpectations(report: Report, history: History | undefined, layout: TextLayout): string[] {
  const title = 'unmet expectation';
  const prefix = `  ${layout.palette.bad(title)}  `;
  const shown = report.unmet
    .slice(0, MAX_VIOLATIONS)
    .flatMap((unmet) => [
      ...wrapOnTerminal(prefix, 5, formatUnmetExpectation(report, unmet), layout, title.length + 4),
      ...formatEvents(history, unmet.events, layout),
    ]);
  const more = report.unmet.length - MAX_VIOLATIONS;
  return more > 0 ? [...shown, layout.palette.dim(`  and ${more} more`)] : shown;
}

/** Formats the history's path and a command to inspect it. The lines are never wrapped, so they can be copied. */
export function formatHistoryPointers(report: Report): string[] {
  const { history, broken, silent, hasUserPrograms, asExpected } = report;
  if (history === undefined) return [];
  const lines = [`history  ${escapeTerminal(history)}`];
  if (broken !== undefined || silent !== undefined || (hasUserPrograms === true && !asExpected))
    lines.push("         The nodes' stdout and stderr are in the same directory.");
  return [...lines, ...formatInspectCommand(report)];
}

function formatInspectCommand({ history, checks, program, showFlags = [] }: Report): string[] {
  if (history === undefined || checks.every(({ violations }) => violations.length === 0)) return [];
  const command = [...program, 'show', history, '--violation', '1', ...showFlags];
  return [`inspect  ${command.map(quoteShellWord).join(' ')}`];
}

/** Formats one of several runs that came out as expected: one line, followed by its caveats. */
export function formatBriefResult(report: Report, layout: TextLayout = PLAIN_LAYOUT): string {
  const { kind } = deriveReportOutcome(report);
  const rules = kind === 'fail' ? `  as expected: ${violatedRules(report.checks).join(', ')}` : '';
  const text = `${report.scenario ?? report.system}  (seed ${report.seed}, ${report.where})${rules}`;
  const lines = wrapOnTerminal(`${layout.palette.good(kind.padEnd(7))}  `, 9, text, layout);
  // Caveats weaken a pass, but not a violation that was found.
  const caveats = kind === 'fail' ? [] : caveatsOf(report);
  return `${[...lines, ...caveats.flatMap((caveat) => wrapText(' '.repeat(9), 11, caveat, layout, 9))].join('\n')}\n`;
}
