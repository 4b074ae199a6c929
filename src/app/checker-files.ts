import { existsSync } from 'node:fs';
import { resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import type { Checker } from '../../checkers/core/checker.js';
import { CHECKERS } from '../../checkers/registry.js';
import { validateCheckerNames } from './check-selection.js';
import { adaptCustomChecker } from './custom-checker.js';
import { UsageError, unknownNameError } from './usage-error.js';

/**
 * The checkers that words name: ours by their names, and somebody's own by the files that export them. Throws UsageError, with
 * the hint where a word names neither, and CheckerError.
 */
export async function loadCheckers(names: readonly string[], hint = ''): Promise<(string | Checker)[]> {
  const checkers: (string | Checker)[] = [];
  for (const name of names) {
    if (Object.hasOwn(CHECKERS, name)) checkers.push(name);
    else if (/[/\\]|\.[cm]?[jt]s$/.test(name)) checkers.push(adaptCustomChecker(await importChecker(name), name));
    else
      throw unknownNameError(
        'checker',
        name,
        Object.keys(CHECKERS),
        ` One of your own is named by its file, ./${name}.js.${hint}`,
      );
  }
  validateCheckerNames(checkers);
  return checkers;
}

async function importChecker(file: string): Promise<unknown> {
  const path = resolve(file);
  if (!existsSync(path)) throw new UsageError(`--checker: there is no file ${file}.`);
  let module: Record<string, unknown>;
  try {
    module = await import(pathToFileURL(path).href);
  } catch (error) {
    const { code, message } = error as NodeJS.ErrnoException;
    const isTypeScript = code === 'ERR_UNKNOWN_FILE_EXTENSION';
    const why = isTypeScript ? `this Node.js (${process.version}) reads no TypeScript; compile it first` : message;
    throw new UsageError(`--checker cannot load ${file}: ${why}`);
  }
  const { default: main } = module;
  // What a CommonJS module compiled from TypeScript exports as default lies one deeper.
  return (main as { default?: unknown } | undefined)?.default ?? main ?? module;
}
