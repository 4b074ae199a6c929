import { findingIdOf } from '../../checkers/base/finding-id.js';
import type { Verdict, Violation, ViolationStep } from '../../checkers/base/verdict.js';
import { violationsInReportOrder } from '../../checkers/base/violation-order.js';
import { formatRuledOutLevels } from '../../checkers/serializability/transactions.js';

/** A violation with the number that `--violation` takes. */
export interface NumberedViolation {
  checker: string;
  violation: Violation;
  number: number;
}

/**
 * Numbers the listed violations of all checks from 1. The first violation of each rule comes before all repeats, so a
 * report that shows one violation per rule has the numbers 1, 2, 3 without gaps.
 */
export function numberViolations(checks: readonly Verdict[]): NumberedViolation[] {
  const all = violationsInReportOrder(checks).map(({ checker, violation }) => ({ checker, violation }));
  const seenRules = new Set<string>();
  const firsts: typeof all = [];
  const repeats: typeof all = [];
  for (const entry of all) {
    const rule = findingIdOf(entry.checker, entry.violation);
    (seenRules.has(rule) ? repeats : firsts).push(entry);
    seenRules.add(rule);
  }
  return [...firsts, ...repeats].map((entry, index) => ({ ...entry, number: index + 1 }));
}

/** Returns the first violation of each rule or named invariant. `more` counts its other violations, including unlisted ones. */
export function firstViolationPerRule(checks: readonly Verdict[]): (NumberedViolation & { more: number })[] {
  const byRule = new Map<string, NumberedViolation & { more: number }>();
  for (const entry of numberViolations(checks)) {
    const rule = findingIdOf(entry.checker, entry.violation);
    const first = byRule.get(rule);
    if (first === undefined) byRule.set(rule, { ...entry, more: 0 });
    else first.more++;
  }
  for (const check of checks) {
    for (const [rule, count] of Object.entries(check.coverage.totals ?? {})) {
      const first = byRule.get(`${check.checker}/${rule}`);
      if (first !== undefined) first.more = Math.max(first.more, count - 1);
    }
  }
  return [...byRule.values()];
}

/** Returns how many violations a check found, including those it did not list. */
export function countViolations({ coverage, violations }: Verdict): number {
  return Math.max(coverage.counts.violations ?? 0, violations.length);
}

/** Returns a sentence for each check that knows which isolation levels its failure rules out. */
export function describeRuledOutLevels(checks: readonly Verdict[]): string[] {
  return checks.flatMap(({ coverage: { levels } }) =>
    levels ? [`This failure ${formatRuledOutLevels(levels)}.`] : [],
  );
}

/**
 * Returns a violation's steps in the order of their first events, so that their numbers ascend down the diagram. A step
 * without events stays behind its predecessor. The steps of a cycle keep the cycle's order.
 */
export function stepsInTimeOrder({ steps, details }: Violation): readonly ViolationStep[] {
  if (details?.kind === 'cycle') return steps;
  let start = -1;
  return steps
    .map((step) => {
      if (step.events.length > 0) start = step.events.reduce((a, b) => Math.min(a, b));
      return { step, start };
    })
    .sort((a, b) => a.start - b.start)
    .map(({ step }) => step);
}

/** Returns the witness events of a violation and of its steps. */
export function witnessRowsOf({ events, steps }: Violation): Set<number> {
  return new Set([...events, ...steps.flatMap((step) => step.events)]);
}
