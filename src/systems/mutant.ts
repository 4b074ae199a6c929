import { createRequire } from 'node:module';
import { join } from 'node:path';
import type { NodeProgram } from '../node-api/program.js';
import { PACKAGE_ROOT } from '../support/package-root.js';
import type { Mutant } from './system.js';

/** A bug, as the lines of a system's reference that it changes. */
export type MutantDefinition = Required<Omit<Mutant, 'program'>>;

const load = createRequire(import.meta.url);

/**
 * The reference of a system with each of these bugs in it. tools/build/mutants.ts applies the diffs to the sources and
 * writes each program into a file of its own in dist/, which is loaded when somebody runs it: from there by the tool,
 * by its workers and node processes, and by tests, before which all are built anew.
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

/** Where the build puts a mutant's program. */
export function mutantBundlePath(system: string, name: string): string {
  return join(PACKAGE_ROOT, 'dist', 'mutants', system, `${name}.cjs`);
}
