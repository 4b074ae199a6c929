import type { History } from '../../history/history.js';
import { formatThousands, pluralize } from '../../support/pluralize.js';
import { formatShortProof } from '../certificate.js';
import { escapeTerminal, quoteShellWord } from '../escape.js';
import { formatElapsed, joinWithAnd } from '../format.js';
import {
  caveatsOf,
  describeMissedExpectation,
  formatExpectedVerdict,
  formatUnmetExpectation,
  hasExpectedVerdict,
  type Report,
  reportTitle,
  violatedRulesOf,
} from '../report.js';
import { computeHistoryStatistics } from '../statistics.js';
import { firstViolationPerRule } from '../violations.js';
import { formatCheckTable } from './check-table.js';
import { formatEventLine } from './event-line.js';
import { PLAIN_LAYOUT, type TextLayout, wrapOnTerminal, wrapText } from './layout.js';
import { verdictColor } from './palette.js';

/**
 * The story of a run in a screenful: what ran, what happened in numbers, a line for every check with what it observed,
 * the violations with their events, and a line to paste that does it again. `history` is undefined where the run
 * broke before there was one.
 */
export function renderTerminalReport(
  report: Report,
  history: History | undefined,
  layout: TextLayout = PLAIN_LAYOUT,
): string {
  const parts = [
    formatHeading(report, layout),
    history === undefined ? [] : formatStatistics(history, layout),
    (report.prints ?? [])
      .filter((line) => line.trim() !== '')
      .flatMap((line) => wrapOnTerminal('  ', 4, line, layout, 2)),
    formatCheckTable(report, layout),
    formatViolations(report, history, layout),
    formatUnmetExpectations(report, history, layout),
    formatConclusion(report, layout),
  ];
  return `${parts
    .filter((lines) => lines.length > 0)
    .map((lines) => lines.join('\n'))
    .join('\n\n')}\n`;
}

function formatHeading(report: Report, layout: TextLayout): string[] {
  const title = wrapOnTerminal('', 2, reportTitle(report), layout, 0).map(layout.palette.bold);
  // Logs of other tools have no nodes.
  const nodes = report.nodes.length === 0 ? '' : ` with ${joinWithAnd(report.nodes)}`;
  const seed = report.nodes.length === 0 ? '' : `, seed ${report.seed}`;
  return [...title, ...wrapText('', 2, `${report.system}${nodes} ${report.where}${seed}`, layout, 0)];
}

const TRUSTED_IDENTITIES_NOTE = 'the broker is your own: who said what was taken on trust';

/** What happened, in numbers. */
export function formatStatistics(history: History, layout: TextLayout): string[] {
  const stats = computeHistoryStatistics(history);
  const outcomes = Object.entries(stats.outcomes).map(([word, n]) => `${formatThousands(n)} ${escapeTerminal(word)}`);
  const undelivered = [
    stats.held > 0 && `${stats.held} held back`,
    stats.lost > 0 && `${stats.lost} lost`,
    stats.garbled > 0 && `${stats.garbled} garbled`,
  ].filter((part) => part !== false);
  const faultCounts = [
    stats.faults > 0 && pluralize(stats.faults, 'fault'),
    stats.crashes > 0 && pluralize(stats.crashes, 'crash', 'crashes'),
  ].filter((part) => part !== false);
  const end = history.ending === 'torn' ? 'the history is torn' : stats.settled === false ? 'did not settle' : '';
  // Hand-written and imported logs have no times of their own.
  const span = history.header.host === 'import' ? '' : ` in ${formatElapsed(stats.lasted)}`;
  const events = `${pluralize(stats.events, 'event')}${span}`;
  const messages = `${pluralize(stats.messages, 'message')}${undelivered.length > 0 ? ` (${undelivered.join(', ')})` : ''}`;
  const groups = Object.entries(history.header.groups ?? {}).map(
    ([name, { nodes, accounts }]) =>
      `${name} (${nodes.join(', ')}) holds ${accounts.slice(0, 3).join(', ')}${accounts.length > 3 ? ' and more' : ''}`,
  );
  const lines = [
    ...(groups.length === 0 ? [] : [escapeTerminal(groups.join('; '))]),
    `${pluralize(stats.operations, 'operation')}${outcomes.length > 0 ? `: ${outcomes.join(', ')}` : ''}`,
    ...(history.header.nodes.length === 0 ? [] : [`${messages}, ${pluralize(stats.reported, 'local event')}`]),
    [...faultCounts, events, end].filter((part) => part !== '').join(', '),
    ...(history.header.identities === 'trusted' && history.header.host === 'nats' ? [TRUSTED_IDENTITIES_NOTE] : []),
  ];
  return lines.flatMap((line) => wrapText('  ', 4, line, layout, 2));
}

/** How many violations a screen holds, and how many events of each. `show` tells the rest. */
const MAX_VIOLATIONS = 4;
const MAX_EVENTS = 6;

function formatViolations(report: Report, history: History | undefined, layout: TextLayout): string[] {
  const all = firstViolationPerRule(report.checks);
  const lines = all.slice(0, MAX_VIOLATIONS).flatMap(({ checker, violation, number, more }) => {
    const name = escapeTerminal(`${checker}/${violation.rule}`);
    const others = more > 0 ? layout.palette.dim(`  and ${more} more like it`) : '';
    return [
      `  ${layout.palette.bad(`${number}. ${name}`)}${others}`,
      ...wrapText('     ', 5, violation.summary, layout),
      ...formatShortProof(report.checks, checker, violation).flatMap((line) => wrapText('     ', 7, line, layout)),
      ...formatEvents(history, violation.events, layout),
    ];
  });
  const rest = all
    .slice(MAX_VIOLATIONS)
    .map(({ checker, violation, number }) => `${number}. ${checker}/${violation.rule}`);
  return rest.length === 0 ? lines : [...lines, ...wrapText('  and ', 6, rest.join(', '), layout)];
}

function formatEvents(history: History | undefined, rows: readonly number[], layout: TextLayout): string[] {
  if (history === undefined) return [];
  const indented = { ...layout, width: layout.width - 4 };
  const lines = rows.slice(0, MAX_EVENTS).map((row) => `    ${formatEventLine(history, row, indented)}`);
  if (rows.length > MAX_EVENTS)
    lines.push(layout.palette.dim(`     ... and ${pluralize(rows.length - MAX_EVENTS, 'event')} more`));
  return lines;
}

export function formatUnmetExpectations(report: Report, history: History | undefined, layout: TextLayout): string[] {
  const title = 'not as the scenario says';
  const shown = report.unmet
    .slice(0, MAX_VIOLATIONS)
    .flatMap((one) => [
      ...wrapOnTerminal(
        `  ${layout.palette.bad(title)}  `,
        5,
        formatUnmetExpectation(report, one),
        layout,
        title.length + 4,
      ),
      ...formatEvents(history, one.events, layout),
    ]);
  const more = report.unmet.length - MAX_VIOLATIONS;
  return more > 0 ? [...shown, layout.palette.dim(`  and ${more} more`)] : shown;
}

function describePass({ checks }: Report): string {
  const passed = checks.filter((check) => check.verdict === 'pass');
  const level = passed.length === 1 ? passed[0]!.options.level : undefined;
  return typeof level === 'string' ? `${level} holds.` : `${pluralize(passed.length, 'check')} passed.`;
}

/** Where the text of the last lines begins. */
const MARGIN = 6;

function formatConclusion(report: Report, layout: TextLayout): string[] {
  const { broken, silent } = report;
  const lines = formatHeadline(report, layout);
  const addDetail = (text: string): void => void lines.push(...wrapText(' '.repeat(MARGIN), MARGIN, text, layout));
  for (const caveat of caveatsOf(report)) addDetail(caveat);
  if (broken !== undefined) lines.push(...formatLabeledLine('BROKEN', layout.palette.bad, broken, layout));
  if (silent !== undefined) addDetail(`The run ended early${report.because.startsWith(silent) ? '' : `: ${silent}`}.`);
  return [...lines, ...formatHistoryPointers(report), `again    ${rerunCommandOf(report)}`];
}

/** Where the record is, and how to see more of it: to be copied, so that no line is broken. */
export function formatHistoryPointers({ history, broken, silent, checks, program, showFlags = [] }: Report): string[] {
  if (history === undefined) return [];
  const lines = [`history  ${escapeTerminal(history)}`];
  if (broken !== undefined || silent !== undefined)
    lines.push('         What the nodes wrote on stdout and stderr is in the same folder.');
  if (checks.every(({ violations }) => violations.length === 0)) return lines;
  const words = [...program, 'show', history, '--violation', '1', ...showFlags];
  return [...lines, `look     ${words.map(quoteShellWord).join(' ')}`];
}

/**
 * What the run came to, in the words of its exit code: PASS stands there only where that is 0, and UNKNOWN only where it is
 * 0 or 3. What a scenario expects in vain comes first, unless a violation is worse news.
 */
export function formatHeadline(report: Report, layout: TextLayout): string[] {
  const { verdict, expected, unmet, broken, because, onTrust = [] } = report;
  const missed = describeMissedExpectation(report);
  const addDetail = (text: string): string[] => wrapText(' '.repeat(MARGIN), MARGIN, text, layout);
  if (missed !== undefined) {
    const first = formatLabeledLine('NOT AS EXPECTED', layout.palette.bad, withFinalPeriod(missed), layout);
    if (verdict === 'fail')
      return [...first, ...addDetail(`Else it fails as the scenario expects: ${withFinalPeriod(because)}`)];
    // What broke is told below, by itself.
    return verdict === 'pass' || broken !== undefined
      ? first
      : [...first, ...addDetail(`Besides, it is undecided: ${withFinalPeriod(because)}`)];
  }
  if (verdict === 'unknown' && broken !== undefined) return [];
  const word = `${verdict.toUpperCase()}${onTrust.length > 0 ? ', seen from outside' : ''}`;
  const lines = formatLabeledLine(
    word,
    verdictColor(verdict, layout.palette),
    withFinalPeriod(verdict === 'pass' ? describePass(report) : because),
    layout,
  );
  if (expected !== 'pass')
    lines.push(
      ...addDetail(
        hasExpectedVerdict(report)
          ? 'That is what the scenario expects.'
          : `The scenario expects ${formatExpectedVerdict(expected)}.`,
      ),
    );
  if (unmet.length > 0)
    lines.push(...addDetail(`But ${pluralize(unmet.length, 'thing')} did not come out as the scenario says.`));
  return lines;
}

/** A line that begins with a word in capitals. */
function formatLabeledLine(word: string, color: (text: string) => string, text: string, layout: TextLayout): string[] {
  return wrapOnTerminal(`${color(layout.palette.bold(word))}  `, MARGIN, text, layout, word.length + 2);
}

function withFinalPeriod(text: string): string {
  return /[.!?]$/.test(text) ? text : `${text}.`;
}

/** A run that came out as expected, among many: one line, and below it what qualifies the result. */
export function formatBriefResult(report: Report, layout: TextLayout = PLAIN_LAYOUT): string {
  const rules = report.verdict === 'fail' ? `  as expected: ${violatedRulesOf(report.checks).join(', ')}` : '';
  const text = `${report.scenario ?? report.system}  (seed ${report.seed}, ${report.where})${rules}`;
  const lines = wrapOnTerminal(`${layout.palette.good(report.verdict.padEnd(7))}  `, 9, text, layout);
  // A violation that was expected is there, whatever else was not put to the test.
  const notes = report.verdict === 'fail' ? [] : caveatsOf(report);
  const caveats = notes.flatMap((caveat) => wrapText(' '.repeat(9), 11, caveat, layout, 9));
  return `${[...lines, ...caveats].join('\n')}\n`;
}

/** A line to paste that does it again. */
export function rerunCommandOf(report: Report): string {
  return [...report.program, ...report.again].map(quoteShellWord).join(' ');
}
