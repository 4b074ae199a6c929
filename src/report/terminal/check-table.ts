import type { UncheckedRule, Verdict } from '../../../checkers/base/verdict.js';
import { formatFinalTotal } from '../../../checkers/money-conservation/total.js';
import { listMissingEvidence } from '../../../checkers/verdict/obligations/checks.js';
import type { History } from '../../history/history.js';
import { displayWidth, padToWidth } from '../../support/text/display-width.js';
import { joinWithAnd } from '../../support/text/format-text.js';
import { pluralize } from '../../support/text/pluralize.js';
import { escapeTerminal } from '../escape.js';
import { formatCounter } from '../format.js';
import type { Report } from '../report.js';
import { countViolations } from '../violations.js';
import { type TextLayout, wrapOnTerminal, wrapText } from './layout.js';
import { outcomeColor } from './palette.js';

/**
 * Formats one entry per check: its verdict, followed by its coverage, its violations or why it is undecided. All checks
 * that were not exercised share one line, which ends with `notExercisedHint`. Those with a remedy share one only if it is
 * the same.
 */
export function formatCheckTable(
  { checks, notExercised }: Report,
  layout: TextLayout,
  notExercisedHint = '',
): string[] {
  const shown = checks.filter((check) => !notExercised.includes(check.checker));
  const width = Math.max(...shown.map((check) => displayWidth(formatCheckName(check))), 0);
  const lines = shown.flatMap((check) => {
    const verdict = outcomeColor(check.verdict, layout.palette)(check.verdict.padEnd(7));
    return wrapText(
      `  ${verdict}  ${padToWidth(formatCheckName(check), width)}  `,
      width + 13,
      describeCheck(check),
      layout,
    );
  });
  const prefix = '  not exercised: ';
  const remediable = checks.filter(
    ({ checker, reason, remedy }) => notExercised.includes(checker) && reason === 'vacuous' && remedy !== undefined,
  );
  const advised = [...Map.groupBy(remediable, ({ why, remedy }) => `${why}; ${remedy}`)].flatMap(([advice, alike]) =>
    wrapText(prefix, prefix.length, `${alike.map(({ checker }) => checker).join(', ')} (${advice})`, layout),
  );
  const idle = notExercised.filter((name) => remediable.every(({ checker }) => checker !== name));
  const names =
    idle.length === 0 ? [] : wrapOnTerminal(prefix, prefix.length, `${idle.join(', ')}${notExercisedHint}`, layout);
  return [...lines, ...advised, ...names.map((line) => layout.palette.dim(line))];
}

/** Says what each check of an extended bank needs, unless its entry in the table does. */
export function formatMissingEvidence(
  { checks, notExercised }: Report,
  history: History,
  layout: TextLayout,
): string[] {
  const hasEntry = (name: string) => checks.some(({ checker }) => checker === name) && !notExercised.includes(name);
  const missing = listMissingEvidence(history, checks).filter(([name]) => !hasEntry(name));
  return [...Map.groupBy(missing, ([, needed]) => needed)].flatMap(([needed, entries]) =>
    wrapText('  ', 4, `${joinWithAnd(entries.map(([name]) => name))} could be checked if ${needed}`, layout, 2),
  );
}

/** Returns the checker's name, with its isolation level if it has one. */
export function formatCheckName({ checker, options }: Verdict): string {
  return escapeTerminal(typeof options.level === 'string' ? `${checker} (${options.level})` : checker);
}

function describeCheck(check: Verdict): string {
  const { counts, warnings, unjudged, finalTotal } = check.coverage;
  if (check.verdict === 'fail') {
    const rules = [...new Set(check.violations.map((violation) => violation.rule))];
    // Of a failed check's warnings, only the final total helps to understand the violation.
    const sums = finalTotal === undefined ? [] : [formatFinalTotal(finalTotal)];
    return [`${pluralize(countViolations(check), 'violation')} of ${joinWithAnd(rules)}`, ...sums].join('; ');
  }
  if (check.verdict === 'unknown') return `${check.reason}: ${explainUnknown(check)}`;
  const counters = Object.entries(counts)
    .filter(([, n]) => n > 0)
    .map(([name, n]) => formatCounter(n, name));
  return [counters.join(', ') || 'nothing to count', ...warnings, ...formatUncheckedRules(unjudged)].join('; ');
}

/** Formats the rules that a passing check could not check, grouped by reason. */
export function formatUncheckedRules(unjudged: readonly UncheckedRule[]): string[] {
  const byReason = new Map<string, string[]>();
  for (const { rule, why } of unjudged) byReason.set(why, [...(byReason.get(why) ?? []), rule]);
  return [...byReason].map(([why, rules]) => `${joinWithAnd(rules)} not checked: ${why}`);
}

/** Explains an unknown verdict: its reason, what would decide it, and the check's warnings. */
export function explainUnknown({ why, remedy, coverage }: Verdict): string {
  return [why, remedy, ...coverage.warnings].filter((part) => part !== undefined).join('; ');
}
