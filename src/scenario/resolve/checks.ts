import { BASIC_CHECKS } from '../../../checkers/registry.js';
import type { SystemSpec } from '../../history/header.js';
import type { System } from '../../system/system.js';
import type { ScenarioDocument } from '../document.js';
import type { Scenario, ScenarioExpectation } from '../scenario.js';
import { findUnmetRequirement } from '../system-file/check-requirements.js';
import { describeChoices } from '../validate/phrases.js';

type Checks = Scenario['checks'];

/** An element of `checks`, in a scenario or a system file. */
export type CheckEntry = string | Record<string, Record<string, unknown>>;

export function parseCheckEntry(entry: CheckEntry) {
  const [name, { optional, ...options }] = Object.entries(
    typeof entry === 'string' ? ({ [entry]: {} } as Exclude<CheckEntry, string>) : entry,
  )[0]!;
  return { name, options, optional: optional === true };
}

/**
 * Returns the checks that the scenario lists. `default` stands for those of the system's checks that are not listed by
 * name, so a scenario can also set the options of a default check. No list drops the basic checks or those that the user's
 * system names. Only a scenario that expects exactly some violations does without them, because it cannot pass.
 */
export function resolveChecks(
  document: ScenarioDocument,
  system: Pick<System, 'spec' | 'checkers' | 'operations'> | undefined,
  isRelevant: (check: string) => boolean,
  configuredOptions: SystemSpec['checkOptions'] = {},
  isRecorded = false,
): Checks {
  const raw = (document.value.checks ?? ['default']) as CheckEntry[];
  const seen = new Set<string>();
  const defaultOptions = (name: string) => ({ ...system?.spec.checkOptions?.[name], ...configuredOptions[name] });
  const listed = raw.map((check, i) => {
    const { name, options, optional } = parseCheckEntry(check);
    if (seen.has(name))
      document.report({
        path: ['checks', i],
        message: `the check "${name}" is listed twice`,
        expected: 'each check once',
      });
    seen.add(name);
    const merged = { ...defaultOptions(name), ...options };
    const unmet =
      optional || isRecorded || system === undefined ? undefined : findUnmetInOwnSystem(name, merged, system);
    if (unmet !== undefined)
      document.report({
        path: ['checks', i],
        message: `${name} cannot check the system ${system!.spec.name}`,
        expected: `a system file with ${unmet}`,
      });
    return { name, options: merged, named: true, ...(optional && { optional }) };
  });
  const { checks = [], optionalChecks = [], definedAt = {} } = system?.spec ?? {};
  const defaults = checks
    .filter((name) => !seen.has(name) && isRelevant(name))
    .map((name) => ({
      name,
      options: defaultOptions(name),
      named: false,
      ...(optionalChecks.includes(name) && { optional: true }),
    }));
  if (seen.has('default')) return listed.flatMap((check) => (check.name === 'default' ? defaults : [check]));
  const { fail } = Object(document.value.expect);
  const isKept = (name: string) =>
    (BASIC_CHECKS.includes(name) ||
      [name, 'default'].some((entry) => `checks.${entry}` in definedAt) ||
      system?.checkers?.some((own) => own.name === name)) &&
    (!Array.isArray(fail) || fail.some((rule) => String(rule).startsWith(`${name}/`)));
  return [...listed, ...defaults.filter(({ name }) => isKept(name))];
}

/** Only a system file can add what a check lacks. A checker of its own may have the name of a built-in one. */
function findUnmetInOwnSystem(
  name: string,
  options: Record<string, unknown>,
  system: Pick<System, 'spec' | 'checkers' | 'operations'>,
): string | undefined {
  const isBuiltIn = !system.checkers?.some((own) => own.name === name);
  return isBuiltIn && system.spec.definedAt !== undefined ? findUnmetRequirement(name, options, system) : undefined;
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
