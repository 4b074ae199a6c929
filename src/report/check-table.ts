import { FINAL_SUM } from '../../checkers/money-conservation/total.js';
import type { Unjudged, Verdict } from '../../checkers/verdict/verdict.js';
import { paintOf } from './colour.js';
import { forTerminal } from './escape.js';
import { columnsOf, filled, hung, type Page } from './page.js';
import type { Report } from './report.js';
import { violationsOf } from './violations.js';
import { counted, listed, observed } from './words.js';

/** Every check in a line or a few: its verdict, and what it observed, what it found wrong, or why it cannot say. */
export function checkTable({ checks, notExercised }: Report, page: Page): string[] {
  const shown = checks.filter((check) => !notExercised.includes(check.checker));
  const width = Math.max(...shown.map((check) => columnsOf(nameOf(check))), 0);
  const lines = shown.flatMap((check) => {
    const word = paintOf(check.verdict, page.paint)(check.verdict.padEnd(7));
    return hung(`  ${word}  ${filled(nameOf(check), width)}  `, width + 13, told(check), page);
  });
  const idle = checks.filter((check) => notExercised.includes(check.checker));
  return [...lines, ...idleLines(idle, page).map((line) => page.paint.faint(line))];
}

/** A check, and the level that was asked of it, if it takes one. */
function nameOf({ checker, options }: Verdict): string {
  return forTerminal(typeof options.level === 'string' ? `${checker} (${options.level})` : checker);
}

/** What ran by default and had nothing to judge, by reason. */
function idleLines(checks: readonly Verdict[], page: Page): string[] {
  const byReason = new Map<string, string[]>();
  for (const check of checks) {
    const why = whyUnknown(check);
    byReason.set(why, [...(byReason.get(why) ?? []), check.checker]);
  }
  const lead = '  not exercised: ';
  return [...byReason].flatMap(([why, names]) => hung(lead, lead.length, `${names.join(', ')} (${why})`, page));
}

function told(check: Verdict): string {
  const { counts, warnings, unjudged } = check.coverage;
  if (check.verdict === 'fail') {
    const rules = [...new Set(check.violations.map((violation) => violation.rule))];
    // Beside a violation only what it came to is of interest.
    const sums = warnings.filter((one) => one.startsWith(FINAL_SUM));
    return [`${counted(violationsOf(check), 'violation')} of ${listed(rules)}`, ...sums].join('; ');
  }
  if (check.verdict === 'unknown') return `${check.reason}: ${whyUnknown(check)}`;
  const seen = Object.entries(counts)
    .filter(([, n]) => n > 0)
    .map(([name, n]) => observed(n, name));
  return [seen.join(', ') || 'nothing to count', ...warnings, ...leftOpen(unjudged)].join('; ');
}

/** Rules that a check could not judge, though it passes; those with one reason together. */
export function leftOpen(unjudged: readonly Unjudged[]): string[] {
  const byReason = new Map<string, string[]>();
  for (const { rule, why } of unjudged) byReason.set(why, [...(byReason.get(why) ?? []), rule]);
  return [...byReason].map(([why, rules]) => `${listed(rules)} not judged: ${why}`);
}

/** Why a check cannot say, what would decide it, and what it has seen all the same. */
export function whyUnknown({ why, remedy, coverage }: Verdict): string {
  return [why, remedy, ...coverage.warnings].filter((part) => part !== undefined).join('; ');
}
