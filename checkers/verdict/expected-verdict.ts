import type { Verdict } from '../base/verdict.js';

/** The verdict that a scenario expects. `fail` lists the exact set of rules that must be violated, as `checker/rule`. */
export type ExpectedVerdict = 'pass' | 'unknown' | { fail: readonly string[] };

/** Returns the violated rules as `checker/rule`, sorted and without duplicates. */
export function violatedRules(checks: readonly Verdict[]): string[] {
  const rules = checks.flatMap(({ checker, violations }) => violations.map(({ rule }) => `${checker}/${rule}`));
  return [...new Set(rules)].sort();
}

/** Whether a run's overall verdict and its violated rules are exactly the expected ones. */
export function matchesExpectedVerdict(
  expected: ExpectedVerdict,
  verdict: Verdict['verdict'],
  checks: readonly Verdict[],
): boolean {
  if (typeof expected === 'string') return verdict === expected;
  return [...new Set(expected.fail)].sort().join() === violatedRules(checks).join();
}
