import type { SystemSpec } from '../../../history/header.js';
import type { ScenarioDocument } from '../document.js';
import type { Scenario, ScenarioExpectation } from '../scenario.js';
import { describeChoices } from '../validate/phrases.js';

type Checks = Scenario['checks'];

/**
 * Returns the checks that the scenario lists. `default` stands for those of the system's checks that are not listed by
 * name, so a scenario can also set the options of a default check.
 */
export function resolveChecks(
  document: ScenarioDocument,
  system: { spec: SystemSpec } | undefined,
  isRelevant: (check: string) => boolean,
  configuredOptions: SystemSpec['checkOptions'] = {},
): Checks {
  const raw = (document.value.checks ?? ['default']) as (string | Record<string, Record<string, unknown>>)[];
  const seen = new Set<string>();
  const defaultOptions = (name: string) => ({ ...system?.spec.checkOptions?.[name], ...configuredOptions[name] });
  const listed = raw.map((check, i) => {
    const [name, options] = typeof check === 'string' ? [check, {}] : Object.entries(check)[0]!;
    if (seen.has(name))
      document.report({
        path: ['checks', i],
        message: `the check "${name}" is listed twice`,
        expected: 'each check once',
      });
    seen.add(name);
    return { name, options: { ...defaultOptions(name), ...options }, named: true };
  });
  const defaults = (system?.spec.checks ?? []).filter((name) => !seen.has(name) && isRelevant(name));
  return listed.flatMap((check) =>
    check.name === 'default'
      ? defaults.map((name) => ({ name, options: defaultOptions(name), named: false }))
      : [check],
  );
}

/** Resolves `expect`. Every expected violation must belong to one of the scenario's checks. */
export function resolveExpectation(document: ScenarioDocument, checks: Checks): ScenarioExpectation {
  const raw = document.value.expect as 'pass' | 'unknown' | { fail: string[] } | undefined;
  if (!document.isValid(['expect'])) return { verdict: 'pass' };
  if (raw === undefined || typeof raw === 'string') return { verdict: raw ?? 'pass' };
  const run = new Set(checks.map(({ name }) => name));
  for (const [i, rule] of raw.fail.entries()) {
    // `invariants` runs without being listed.
    if (run.size === 0 || run.has(rule.split('/')[0]!) || rule.startsWith('invariants/')) continue;
    const message = `${rule} cannot fail, because its checker is not among the scenario's checks`;
    document.report({ path: ['expect', 'fail', i], message, expected: `a rule of ${describeChoices([...run])}` });
  }
  return { fail: [...raw.fail] };
}
