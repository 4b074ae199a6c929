import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { brotliDecompressSync } from 'node:zlib';
import type { NodeProgram } from '../hosts/node-api/program.js';
import { PACKAGE_ROOT } from '../support/package-root.js';
import type { Mutant } from './system.js';

/** A planted bug, defined as a diff against the system's reference implementation. */
export type MutantDefinition = Required<Pick<Mutant, 'diff' | 'bug' | 'kills'>>;

/**
 * Creates a system's mutants from their definitions. tools/build/mutants.ts applies each diff to the sources and bundles
 * the program, which is loaded on first use.
 */
export function defineMutants<Config>(
  system: string,
  definitions: Readonly<Record<string, MutantDefinition>>,
): Record<string, Mutant<Config>> {
  const mutantOf = (name: string, definition: MutantDefinition): Mutant<Config> => {
    let program: NodeProgram<Config> | undefined;
    return {
      ...definition,
      get program() {
        program ??= loadProgram<Config>(system, name);
        return program;
      },
    };
  };
  return Object.fromEntries(
    Object.entries(definitions).map(([name, definition]) => [name, mutantOf(name, definition)]),
  );
}

/** Returns the file with the source of each mutant's program, by name. They are nearly equal, so they are compressed together. */
export function mutantArchivePath(system: string): string {
  return join(PACKAGE_ROOT, 'dist', 'mutants', `${system}.json.br`);
}

const archives = new Map<string, Record<string, string>>();

function loadProgram<Config>(system: string, name: string): NodeProgram<Config> {
  if (!archives.has(system))
    archives.set(system, JSON.parse(brotliDecompressSync(readFileSync(mutantArchivePath(system))).toString()));
  const source = `${archives.get(system)![name]}\n//# sourceURL=mutants/${system}/${name}.cjs`;
  const module = { exports: {} as { program: NodeProgram<Config> } };
  new Function('module', 'require', source)(module, createRequire(import.meta.url));
  return module.exports.program;
}
