import { join } from 'node:path';
import { violatedRules } from '../../checkers/core/expected-verdict.js';
import { openScenario } from '../run/open-scenario.js';
import { checkInSimulation } from '../run/simulate.js';
import { withSeed } from '../scenario/overrides.js';
import { PACKAGE_ROOT } from '../support/package-root.js';
import type { System } from '../systems/system.js';

/** A planted bug, and on how many seeds it was found. */
export interface MutantResult {
  bug: string;
  says: string;
  seeds: number;
  /** Seeds on which at least one of its rules spoke. */
  found: number;
  /** By rule that it breaks, as checker/rule: seeds on which that one spoke. */
  rules: Record<string, number>;
  /** Rules that spoke and that it is not said to break. */
  others: string[];
}

/** Runs every planted bug of a system in the scenario that is made for it, on so many seeds from `first` on. */
export function* runSystemMutants(
  system: Pick<System, 'name' | 'mutants'>,
  first: number,
  seeds: number,
): Generator<MutantResult> {
  for (const [bug, { bug: says, kills }] of Object.entries(system.mutants)) {
    const scenario = openScenario(join(PACKAGE_ROOT, 'scenarios', system.name, `mutant-${bug}.yaml`));
    const runs = Array.from({ length: seeds }, (_, k) =>
      violatedRules(checkInSimulation(withSeed(scenario, first + k)).checks),
    );
    const count = (rule: string) => runs.filter((violated) => violated.includes(rule)).length;
    yield {
      bug,
      says,
      seeds,
      found: runs.filter((violated) => violated.some((rule) => kills.includes(rule))).length,
      rules: Object.fromEntries(kills.map((rule) => [rule, count(rule)])),
      others: [...new Set(runs.flat())].filter((rule) => !kills.includes(rule)).sort(),
    };
  }
}

/** Rules that a bug is said to break, and that spoke on no seed. */
export function rulesNeverViolated({ rules }: MutantResult): string[] {
  return Object.keys(rules).filter((rule) => rules[rule] === 0);
}
