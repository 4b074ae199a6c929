import type { System } from './system.js';

type Defaulted = 'says' | 'configSchema' | 'configure' | 'accounts' | 'mutants';

/** A `System` in which only `name`, `spec` and `operations` are required. */
export type SystemDefinition<Config = Record<string, unknown>> = Omit<System<Config>, Defaulted> &
  Partial<Pick<System<Config>, Defaulted>>;

/**
 * Completes a system. By default it has no accounts and no mutants, and nodes receive a scenario's `config` unchanged.
 * The system's own checkers are added to its default checks.
 *
 * @example
 * const slowBank = defineSystem({ ...bank, name: 'slow-bank', node: { command: ['python3', 'slow_bank.py'] } });
 */
export function defineSystem<Config = Record<string, unknown>>(definition: SystemDefinition<Config>): System<Config> {
  const { name, spec, checkers = [] } = definition;
  return {
    ...definition,
    spec: { ...spec, checks: [...new Set([...spec.checks, ...checkers.map((checker) => checker.name)])] },
    says: definition.says ?? name,
    configSchema: definition.configSchema ?? { type: 'object' },
    configure: definition.configure ?? ((config) => config as Config),
    accounts: definition.accounts ?? (() => ({})),
    mutants: definition.mutants ?? {},
  };
}
