import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { SYSTEMS } from '../../src/banks/registry.js';
import { openScenario } from '../../src/run/open-scenario.js';
import type { NodeRun, Scenario } from '../../src/scenario/scenario.js';
import { PACKAGE_ROOT } from '../../src/support/package-root.js';

/** Returns the name of every mutant, as system/mutant. */
export function allMutantNames(): string[] {
  return Object.entries(SYSTEMS).flatMap(([system, { mutants }]) =>
    Object.keys(mutants).map((mutant) => `${system}/${mutant}`),
  );
}

export function expectedRulesOf(name: string): readonly string[] {
  const [system, mutant] = name.split('/') as [string, string];
  return SYSTEMS[system]!.mutants[mutant]!.kills;
}

/** Opens the scenario that was written to expose a mutant. */
export function openMutantScenario(name: string): Scenario {
  const [system, mutant] = name.split('/') as [string, string];
  return openScenario(join(PACKAGE_ROOT, 'scenarios', system, `mutant-${mutant}.yaml`));
}

/** Opens the reference scenarios of a mutant's system. */
export function referenceScenariosFor(name: string): Scenario[] {
  const folder = join(PACKAGE_ROOT, 'scenarios', name.split('/')[0]!);
  const files = readdirSync(folder).sort();
  return files.filter((file) => file.startsWith('reference-')).map((file) => openScenario(join(folder, file)));
}

/** Returns the scenario with the reference implementation on every node. */
export function withReferenceNodes(scenario: Scenario): Scenario {
  return withProgram(scenario, { reference: true });
}

/** Returns the scenario with the mutant on every node. */
export function withMutantNodes(scenario: Scenario, name: string): Scenario {
  return withProgram(scenario, { mutant: name.split('/')[1]! });
}

function withProgram(scenario: Scenario, run: NodeRun): Scenario {
  const nodes = scenario.nodes.map(({ id }) => ({ id, run }));
  const written = { count: nodes.length, run: 'reference' in run ? 'reference' : run };
  return { ...scenario, nodes, source: { ...(scenario.source as object), nodes: written } };
}
