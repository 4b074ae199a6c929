import { join, relative } from 'node:path';
import { requirementsOf } from '../banks/system/requirements.js';
import type { System } from '../banks/system/system.js';
import { scenarioNameOf } from '../report/report.js';
import type { PlannedRequirement } from '../report/requirements.js';
import type { Scenario } from '../scenario/scenario.js';
import { PACKAGE_ROOT } from '../support/package-root.js';

/** Returns a system's requirements with the scenarios that test each. Their links are relative to the current directory. */
export function planRequirements(system: System, scenarios: readonly Scenario[]): PlannedRequirement[] {
  // A system file with scenarios of its own, or with members, need not follow the specification.
  if (system.file !== undefined && system.inheritsScenariosOf === undefined) return [];
  return requirementsOf(system).map((requirement) => ({
    ...requirement,
    rules: requirement.rules.filter((rule) => system.spec.checks.includes(rule.split('/')[0])),
    link: relative('', join(PACKAGE_ROOT, requirement.link)),
    scenarios: scenarios.flatMap(({ file, requirements }) =>
      requirements?.includes(requirement.name) ? scenarioNameOf(file) : [],
    ),
  }));
}
