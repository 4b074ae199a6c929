import type { UncheckedRule, Verdict } from '../../../checkers/core/verdict.js';
import { FINAL_TOTAL_PREFIX } from '../../../checkers/money-conservation/total.js';
import { pluralize } from '../../support/pluralize.js';
import { escapeTerminal } from '../escape.js';
import { formatCounter, joinWithAnd } from '../format.js';
import type { Report } from '../report.js';
import { countViolations } from '../violations.js';
import { displayWidth, padToWidth, type TextLayout, wrapText } from './layout.js';
import { verdictColor } from './palette.js';

/** Every check in a line or a few: its verdict, and what it observed, what it found wrong, or why it cannot say. */
export function formatCheckTable({ checks, notExercised }: Report, layout: TextLayout): string[] {
  const shown = checks.filter((check) => !notExercised.includes(check.checker));
  const width = Math.max(...shown.map((check) => displayWidth(checkLabel(check))), 0);
  const lines = shown.flatMap((check) => {
    const word = verdictColor(check.verdict, layout.palette)(check.verdict.padEnd(7));
    return wrapText(`  ${word}  ${padToWidth(checkLabel(check), width)}  `, width + 13, describeCheck(check), layout);
  });
  const unexercised = checks.filter((check) => notExercised.includes(check.checker));
  return [...lines, ...formatNotExercised(unexercised, layout).map((line) => layout.palette.dim(line))];
}

/** A check, and the level that was asked of it, if it takes one. */
function checkLabel({ checker, options }: Verdict): string {
  return escapeTerminal(typeof options.level === 'string' ? `${checker} (${options.level})` : checker);
}

/** What ran by default and had nothing to judge, by reason. */
function formatNotExercised(checks: readonly Verdict[], layout: TextLayout): string[] {
  const byReason = new Map<string, string[]>();
  for (const check of checks) {
    const why = explainUnknown(check);
    byReason.set(why, [...(byReason.get(why) ?? []), check.checker]);
  }
  const lead = '  not exercised: ';
  return [...byReason].flatMap(([why, names]) => wrapText(lead, lead.length, `${names.join(', ')} (${why})`, layout));
}

function describeCheck(check: Verdict): string {
  const { counts, warnings, unjudged } = check.coverage;
  if (check.verdict === 'fail') {
    const rules = [...new Set(check.violations.map((violation) => violation.rule))];
    // Beside a violation only what it came to is of interest.
    const sums = warnings.filter((one) => one.startsWith(FINAL_TOTAL_PREFIX));
    return [`${pluralize(countViolations(check), 'violation')} of ${joinWithAnd(rules)}`, ...sums].join('; ');
  }
  if (check.verdict === 'unknown') return `${check.reason}: ${explainUnknown(check)}`;
  const counters = Object.entries(counts)
    .filter(([, n]) => n > 0)
    .map(([name, n]) => formatCounter(n, name));
  return [counters.join(', ') || 'nothing to count', ...warnings, ...formatUncheckedRules(unjudged)].join('; ');
}

/** Rules that a check could not judge, though it passes; those with one reason together. */
export function formatUncheckedRules(unjudged: readonly UncheckedRule[]): string[] {
  const byReason = new Map<string, string[]>();
  for (const { rule, why } of unjudged) byReason.set(why, [...(byReason.get(why) ?? []), rule]);
  return [...byReason].map(([why, rules]) => `${joinWithAnd(rules)} not judged: ${why}`);
}

/** Why a check cannot say, what would decide it, and what it has seen all the same. */
export function explainUnknown({ why, remedy, coverage }: Verdict): string {
  return [why, remedy, ...coverage.warnings].filter((part) => part !== undefined).join('; ');
}
