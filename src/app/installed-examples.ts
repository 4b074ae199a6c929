import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { PACKAGE_ROOT } from '../support/package-root.js';

/** A relative path into `examples`, as a word of a command or the value of `--flag=`. It ends before any wildcard. */
const EXAMPLE_PATH = /(?<![^\s="'])(?:\.\/)?examples\/[\w./-]*[\w/]/g;

/**
 * The manual's commands name `examples/...`, which exists in a checkout but not in a project that installed the package.
 * Returns a hint for each such path in the user's arguments that exists only in the installation.
 */
export function describeInstalledExamples(args: readonly string[]): string[] {
  const paths = new Set(args.flatMap((arg) => arg.match(EXAMPLE_PATH) ?? []));
  return [...paths]
    .filter((path) => !existsSync(path) && existsSync(join(PACKAGE_ROOT, path)))
    .map(
      (path) =>
        `Hint: ${path} is not in this directory, but Touchstone is installed with it: ${join(PACKAGE_ROOT, path)}`,
    );
}
