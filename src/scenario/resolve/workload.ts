import type { System } from '../../systems/system.js';
import type { ScenarioDocument } from '../document.js';
import type { ScenarioWorkload } from '../scenario.js';
import { resolveSpan } from './durations.js';

/** Returns the workload with defaults filled in, or undefined if the scenario has none. */
export function resolveWorkload(
  document: ScenarioDocument,
  // biome-ignore lint/suspicious/noExplicitAny: the configuration type differs per system.
  system: System<any> | undefined,
  nodes: readonly string[],
): ScenarioWorkload | undefined {
  if (document.value.workload === undefined) return undefined;
  const raw = document.value.workload as Partial<Record<string, unknown>>;
  const operations = Object.keys(system?.operations ?? {});
  const mix =
    (raw.mix as Record<string, number> | undefined) ?? Object.fromEntries(operations.map((name) => [name, 1]));
  const amount = (raw.amount as [number, number] | undefined) ?? [1, 10];
  if (system !== undefined && Object.values(mix).every((weight) => weight === 0)) {
    document.report({
      path: ['workload', 'mix'],
      message: 'every weight in the mix is 0',
      expected: 'at least one positive weight',
    });
  }
  if (amount[0] > amount[1]) {
    const path = ['workload', 'amount'];
    document.report({ path, message: 'the range of amounts is reversed', expected: `[${amount[1]}, ${amount[0]}]` });
  }
  return {
    clients: (raw.clients as number | undefined) ?? nodes.length,
    operations: (raw.operations as number | undefined) ?? 100,
    mix,
    amount,
    think: resolveSpan(document, ['workload', 'think'], raw.think),
    route: (raw.route as 'own' | 'any' | undefined) ?? 'own',
  };
}
