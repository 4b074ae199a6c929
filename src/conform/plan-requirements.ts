import { relative, resolve } from 'node:path';
import { scenarioNameOf } from '../report/report.js';
import type { PlannedRequirement } from '../report/requirements.js';
import type { Scenario } from '../scenario/scenario.js';
import { PACKAGE_ROOT } from '../support/package-root.js';
import { isOwnRequirement, requirementsOf } from '../system/requirements.js';
import type { System } from '../system/system.js';

/** Returns a system's requirements with the scenarios that name each. Their links are relative to the current directory. */
export function planRequirements(system: System, scenarios: readonly Scenario[]): PlannedRequirement[] {
  const isChecked = (rule: string) => system.spec.checks.includes(rule.split('/')[0]);
  return requirementsOf(system).flatMap((requirement) => {
    const { name, rules, link } = requirement;
    const isOwn = isOwnRequirement(system, name);
    const planned = {
      ...requirement,
      // A scenario may add the check of a rule that the user has named.
      rules: isOwn ? rules : rules.filter(isChecked),
      link: relative('', resolve(PACKAGE_ROOT, link)),
      scenarios: scenarios.flatMap(({ file, requirements }) =>
        requirements?.includes(name) ? scenarioNameOf(file) : [],
      ),
    };
    // An author cannot act on a sentence of the node protocol that nothing tests.
    const isListed =
      isOwn || system.specifications !== undefined || planned.rules.length + planned.scenarios.length > 0;
    return isListed ? planned : [];
  });
}
