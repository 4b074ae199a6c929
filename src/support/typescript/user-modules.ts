import { existsSync, realpathSync } from 'node:fs';
import { createRequire } from 'node:module';
import type { Jiti } from 'jiti';
import { importNatively } from '../import-file.js';

/** Loads the user's adapters, checkers, models and system files, in JavaScript or TypeScript. Paths must be absolute. */

const load = createRequire(import.meta.url);

export function isTypeScriptFile(path: string): boolean {
  return /\.([cm]?ts|tsx)$/.test(path);
}

// biome-ignore lint/suspicious/noExplicitAny: a module may export anything.
type Exports = any;

export function requireModuleFile(path: string): Exports {
  try {
    if (!isTypeScriptFile(path)) return load(path);
  } catch (error) {
    // Jest and older releases of Node.js cannot require an ES module.
    if (Object(error).code !== 'ERR_REQUIRE_ESM') throw error;
  }
  return createLoader(followLinks(path))(followLinks(path));
}

const importedModules = new Set<string>();

/** Returns the files that this process has passed to `importModuleFile`, such as those of `--checker`. */
export const listImportedModules = (): string[] => [...importedModules];

export async function importModuleFile(path: string): Promise<Exports> {
  importedModules.add(path);
  return isTypeScriptFile(path) ? createLoader(followLinks(path)).import(followLinks(path)) : importNatively(path);
}

/** Returns the default export, or else the named ones. A CommonJS module compiled from TypeScript has it one level deeper. */
export function mainExportOf(module: Exports): unknown {
  return module?.default?.default ?? module?.default ?? module;
}

/** Node.js knows a module by its real path, but jiti takes the first one as it is given. */
function followLinks(path: string): string {
  return existsSync(path) ? realpathSync(path) : path;
}

/** jiti keeps every statement on its line, so stack traces need no source map. */
function createLoader(path: string): Jiti {
  const { createJiti } = load('jiti') as typeof import('jiti');
  // The cache would fall back to a folder that all users of the machine can write to.
  const options = { fsCache: false, interopDefault: false, tsconfigPaths: true };
  const compiler = createJiti(path, options);
  // `require` gives a CommonJS module no default export, as in `import assert from 'node:assert'`, so the compiled code must.
  // jiti's own option would also wrap every module in a proxy that caches its exports.
  return createJiti(path, {
    ...options,
    transform: (source) => ({ code: compiler.transform({ ...source, interopDefault: !source.async }) }),
  });
}
