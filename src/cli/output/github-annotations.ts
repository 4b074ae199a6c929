import { existsSync, realpathSync, statSync } from 'node:fs';
import { isAbsolute, join, relative, sep } from 'node:path';
import { type GithubAnnotation, renderGithubAnnotations } from '../../report/ci/github.js';
import { PACKAGE_ROOT } from '../../support/package-root.js';
import type { CliConsole } from '../console.js';

export function isOnGithub({ env }: CliConsole): boolean {
  return env.GITHUB_ACTIONS === 'true';
}

/** `out` is the directory of the runs, which also holds the scenarios that Touchstone has derived. */
export function printGithubAnnotations(
  annotations: readonly GithubAnnotation[],
  out: string | undefined,
  { env, err }: Pick<CliConsole, 'env' | 'err'>,
): void {
  const workspace = env.GITHUB_WORKSPACE || '.';
  // With `--out .`, the user's own files are in that directory too.
  const hasOwnOut = out !== undefined && findPathWithin(out, '.') === undefined;
  const foreignFolders = [join(PACKAGE_ROOT, 'scenarios'), ...(hasOwnOut ? [out] : [])];
  function locate(file: string): string | undefined {
    if (foreignFolders.some((folder) => findPathWithin(folder, file) !== undefined)) return undefined;
    const path = findPathWithin(workspace, file);
    // The name of a system may also be that of a folder.
    return path && statSync(file).isFile() && !path.split('/').includes('node_modules') ? path : undefined;
  }
  err(renderGithubAnnotations(annotations, locate));
}

/** Returns the path from `folder` to `file`, or undefined if the folder does not contain it. */
function findPathWithin(folder: string, file: string): string | undefined {
  if (!existsSync(folder) || !existsSync(file)) return undefined;
  const path = relative(realpathSync(folder), realpathSync(file));
  const parts = path.split(sep);
  return parts[0] === '..' || isAbsolute(path) ? undefined : parts.join('/');
}
