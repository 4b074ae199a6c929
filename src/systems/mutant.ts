import { createRequire } from 'node:module';
import { join } from 'node:path';
import type { NodeProgram } from '../runtime/node-api/program.js';
import { PACKAGE_ROOT } from '../support/package-root.js';
import type { Mutant } from './api/system.js';

/** A planted bug, defined as a diff against the system's reference implementation. */
export type MutantDefinition = Required<Omit<Mutant, 'program'>>;

const load = createRequire(import.meta.url);

/**
 * Creates a system's mutants from their definitions. tools/build/mutants.ts applies each diff to the sources and bundles
 * the program into its own file in dist/. That file is loaded on first use by the CLI, its workers, node processes and
 * tests. The test setup rebuilds these files first.
 */
export function defineMutants<Config>(
  system: string,
  definitions: Readonly<Record<string, MutantDefinition>>,
): Record<string, Mutant<Config>> {
  const mutantOf = (name: string, definition: MutantDefinition): Mutant<Config> => ({
    ...definition,
    get program() {
      return (load(mutantBundlePath(system, name)) as { program: NodeProgram<Config> }).program;
    },
  });
  return Object.fromEntries(
    Object.entries(definitions).map(([name, definition]) => [name, mutantOf(name, definition)]),
  );
}

/** Returns the path at which the build writes a mutant's program. */
export function mutantBundlePath(system: string, name: string): string {
  return join(PACKAGE_ROOT, 'dist', 'mutants', system, `${name}.cjs`);
}
