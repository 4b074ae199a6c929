import { existsSync, statSync } from 'node:fs';
import { isAbsolute, join, relative } from 'node:path';
import { globSync } from 'tinyglobby';
import { PACKAGE_ROOT } from '../support/package-root.js';
import { UsageError, unknownNameError } from './usage-error.js';

const BUNDLED_SCENARIOS = join(PACKAGE_ROOT, 'scenarios');

/**
 * The scenario files that words on the command line mean: files, folders with all that is in them, patterns such as `tests/*.yaml`,
 * and names of scenarios that come with us: `reference-contention`, `mutex-ledger/reference-contention`, `mutex-ledger`. Throws
 * UsageError at a word that means nothing.
 */
export function resolveScenarioFiles(args: readonly string[]): string[] {
  return args.flatMap((arg) => {
    if (existsSync(arg)) return statSync(arg).isDirectory() ? scenarioFilesIn(arg, arg) : [arg];
    if (/[*?{[]/.test(arg)) {
      const found = globSync(arg, { expandDirectories: false, absolute: isAbsolute(arg) }).sort();
      if (found.length === 0) throw new UsageError(`no file fits the pattern ${arg}.`);
      return found;
    }
    return resolveBundled(arg);
  });
}

/** The scenarios of a system that come with us, whatever folders are here. */
export function bundledScenarioFiles(system: string): string[] {
  return scenarioFilesIn(join(BUNDLED_SCENARIOS, system), system);
}

function scenarioFilesIn(folder: string, displayName: string): string[] {
  const found = globSync('**/*.{yaml,yml}', { cwd: folder, ignore: ['**/node_modules/**'] }).sort();
  if (found.length === 0)
    throw new UsageError(`there is no scenario in ${displayName}: expected files that end in .yaml.`);
  return found.map((file) => join(folder, file));
}

/** Of what ends like a file the reader of scenarios says that it is not there. */
function resolveBundled(arg: string): string[] {
  if (/\.\w+$/.test(arg)) return [arg];
  if (/^[\w-]+$/.test(arg) && existsSync(join(BUNDLED_SCENARIOS, arg))) return bundledScenarioFiles(arg);
  const all = globSync('*/*.yaml', { cwd: BUNDLED_SCENARIOS }).sort();
  const matches = all.filter((file) => file === `${arg}.yaml` || file.endsWith(`/${arg}.yaml`));
  if (matches.length === 1) return [relative('', join(BUNDLED_SCENARIOS, matches[0]!))];
  const names = all.map((file) => file.replace('.yaml', ''));
  if (matches.length > 1)
    throw new UsageError(
      `several systems have a scenario ${arg}: ${matches.map((file) => file.replace('.yaml', '')).join(', ')}.`,
    );
  throw unknownNameError('scenario', arg, [...names, ...names.map((name) => name.split('/')[1]!)]);
}
