import { join } from 'node:path';
import { violatedRules } from '../../../checkers/verdict/expected-verdict.js';
import { openScenario } from '../../run/open-scenario.js';
import { checkInSimulation } from '../../run/simulate-in-memory.js';
import { withSeed } from '../../scenario/overrides.js';
import { PACKAGE_ROOT } from '../../support/package-root.js';
import type { System } from '../../system/system.js';

/** The result of running one mutant on several seeds. The field names appear in `selftest --json`. */
export interface MutantResult {
  /** The mutant's name. */
  bug: string;
  /** The description of its bug. */
  says: string;
  seeds: number;
  /** The number of seeds on which at least one expected rule was violated. */
  found: number;
  /** For each expected rule (checker/rule): the number of seeds on which it was violated. */
  rules: Record<string, number>;
  /** Rules that were violated but not expected. */
  others: string[];
}

/** Runs each mutant of a system in its own scenario, on `seeds` consecutive seeds starting at `first`. */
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

/** Returns the mutant's expected rules that no seed violated. */
export function rulesNeverViolated({ rules }: MutantResult): string[] {
  return Object.keys(rules).filter((rule) => rules[rule] === 0);
}
