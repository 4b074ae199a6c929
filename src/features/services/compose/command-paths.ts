/** Rewrites the paths in a container's commands and variables to those of the repository. */
import { basename, dirname, join, relative, resolve } from 'node:path';
import {
  type BuildStep,
  type Container,
  isAddedProgram,
  locateContainerFolder,
  locateContainerPath,
} from './container.js';
import { MIGRATION_TOOLS } from './images.js';
import { formatRepositoryPath, type Repository } from './repository.js';

/** Stands for `{folder}` until the braces that are text have been escaped. */
export const FOLDER_MARK = '\ue000';

const SYSTEM_FOLDERS = ['/usr/local/bin', '/usr/bin', '/bin', '/go/bin'];

/** Where a step of a command runs. */
export interface CommandScope {
  repository: Repository;
  container: Container;
  /** The folder of the repository that corresponds to the working folder. */
  folder: string | undefined;
  /** What the user must build first. A step may add to it. */
  builds: BuildStep[];
}

export function locateProgram(name: string, { repository, container }: CommandScope): string | undefined {
  const locate = (folder: string) => locateContainerPath(repository, container, resolve(folder, name));
  if (name.includes('/')) return locate(container.workdir);
  const folders = [...SYSTEM_FOLDERS, ...(container.env.PATH ?? '').split(':').filter(Boolean)];
  return folders.filter((folder) => isAddedProgram(container, join(folder, name))).map(locate)[0];
}

/** Rewrites a word that names a file of the container. `before` is absent for the program. */
export function mapCommandWord(word: string, before: string | undefined, scope: CommandScope): string {
  const { repository, container, folder } = scope;
  if (!/^[\w./][\w./-]*$/.test(word)) return mapContainerPaths(repository, container, word);
  const isProgram = before === undefined;
  const path = isProgram
    ? locateProgram(word, scope)
    : locateContainerPath(repository, container, resolve(container.workdir, word));
  if (isProgram && (path === undefined || /venv\/bin\//.test(word))) {
    const name = word.replace(/^\/(.*\/)?bin\//, '');
    // Many systems have no "python" outside a virtual environment, and "source" needs bash.
    return name.replace(/^python$/, 'python3').replace(/^source$/, '.');
  }
  if (path === undefined) return word;
  const exists = ['', '.js'].some((ending) => repository.kindOf(path + ending));
  const isRun = isProgram || /^(node|-jar|dotnet)$/.test(before) || /^(\.\/)?dist\//.test(word);
  // The Dockerfile has downloaded the tool, and the user installs it instead.
  if (isProgram && !exists && MIGRATION_TOOLS.has(basename(word)) && basename(dirname(path)) !== 'bin')
    return basename(word);
  if (word.startsWith('/') || (isProgram && !word.includes('/'))) return formatCommandPath(repository, path);
  const isMoved = folder === undefined || path !== resolve(folder, word);
  return isMoved && (isRun || (exists && /[./]/.test(word))) ? formatCommandPath(repository, path) : word;
}

/** Rewrites the absolute paths in a text that lead to the repository. */
export function mapContainerPaths(repository: Repository, container: Container, text: string): string {
  return text.replace(/(?<=^|[\s='":]|file:\/\/)\/[\w.-][\w./-]*/g, (path) => {
    const locate = resolve(path) === container.workdir ? locateContainerFolder : locateContainerPath;
    const found = locate(repository, container, resolve(path));
    return found === undefined || found === path || !repository.kindOf(found)
      ? path
      : formatRepositoryPath(repository, found, FOLDER_MARK);
  });
}

export function formatCommandPath({ folder }: Repository, path: string): string {
  // A star comes from a COPY of a pattern, which the shell must expand.
  return path === folder ? FOLDER_MARK : `${FOLDER_MARK}/${relative(folder, path).replace(/[^\w./*@-]/g, '\\$&')}`;
}
