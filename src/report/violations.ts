import type { Verdict, Violation } from '../../checkers/core/verdict.js';

/** A violation with the number by which `show --violation` knows it: they count on, from 1, over all checks. */
export interface NumberedViolation {
  checker: string;
  violation: Violation;
  number: number;
}

export function numberViolations(checks: readonly Verdict[]): NumberedViolation[] {
  const all = checks.flatMap(({ checker, violations }) => violations.map((violation) => ({ checker, violation })));
  return all.map((one, index) => ({ ...one, number: index + 1 }));
}

/** The first violation of every rule, and how many `more` broke the same one, listed or not. */
export function firstViolationPerRule(checks: readonly Verdict[]): (NumberedViolation & { more: number })[] {
  const byRule = new Map<string, NumberedViolation & { more: number }>();
  for (const one of numberViolations(checks)) {
    const rule = `${one.checker}/${one.violation.rule}`;
    const first = byRule.get(rule);
    if (first === undefined) byRule.set(rule, { ...one, more: 0 });
    else first.more++;
  }
  for (const check of checks) {
    for (const { rule, count } of truncatedRules(check)) {
      const first = byRule.get(`${check.checker}/${rule}`);
      if (first !== undefined) first.more = Math.max(first.more, count - 1);
    }
  }
  return [...byRule.values()];
}

/** How many violations a check found, listed or not. */
export function countViolations({ coverage, violations }: Verdict): number {
  return Math.max(coverage.counts.violations ?? 0, violations.length);
}

/** The rules of which more violations were found than are listed, which a warning tells. */
function truncatedRules({ coverage }: Verdict): { rule: string; count: number }[] {
  return coverage.warnings.flatMap((warning) => {
    const [, rule, count] = /^([\w-]+): (\d+) violations, of which the first \d+ are listed$/.exec(warning) ?? [];
    return rule === undefined ? [] : [{ rule, count: Number(count) }];
  });
}
