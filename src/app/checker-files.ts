import { existsSync } from 'node:fs';
import { resolve } from 'node:path';
import type { Checker } from '../../checkers/base/checker.js';
import { CHECKERS } from '../../checkers/registry.js';
import { adaptCustomChecker } from '../../checkers/verdict/custom-checker.js';
import { importModuleFile } from '../support/typescript/user-modules.js';
import type { System } from '../system/system.js';
import { validateCheckerNames } from './check-selection.js';
import { UsageError, unknownValueError } from './usage-error.js';

/**
 * Resolves the values of `--checker`: built-in checkers by name, and custom checkers by the file that exports them.
 * Throws CheckerError for an invalid checker, and UsageError, with `hint` appended, for an unknown name.
 */
export async function loadCheckers(
  names: readonly string[],
  hint = '',
  system?: System,
): Promise<(string | Checker)[]> {
  const checkers: (string | Checker)[] = [];
  for (const name of names) {
    if (Object.hasOwn(CHECKERS, name) || system?.checkers?.some((own) => own.name === name)) checkers.push(name);
    else if (isModulePath(name))
      checkers.push(adaptCustomChecker(await importUserModule('--checker', name), name, name));
    else
      throw unknownValueError(
        'checker',
        name,
        Object.keys(CHECKERS),
        ` To load a custom checker, give its path, such as ./${name}.js.${hint}`,
      );
  }
  validateCheckerNames(checkers);
  return checkers;
}

/** Whether the value of a flag names a file rather than something built in. */
export function isModulePath(name: string): boolean {
  return /[/\\]|\.[cm]?[jt]s$/.test(name);
}

/**
 * Runs a user's module and returns its exports. `file` must come from the command
 * line, never from a history. Throws UsageError.
 */
export async function importUserModule(flag: string, file: string): Promise<unknown> {
  const path = resolve(file);
  if (!existsSync(path)) throw new UsageError(`${flag}: ${file} does not exist.`);
  try {
    return await importModuleFile(path);
  } catch (error) {
    throw new UsageError(`${flag} cannot load ${file}: ${(error as Error).message}`);
  }
}
