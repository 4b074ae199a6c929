/**
 * Finds what a container provides beside its command, and a member would lack: the paths in its variables, its mounted files
 * and its secrets. Each becomes a marked line, which never quotes the value of a variable.
 */
import { basename, dirname, relative, resolve } from 'node:path';
import { ENV_REFERENCE, FILE_REFERENCE } from '../../clusters/definition/env-file.js';
import { listContainerPaths } from './command-checks.js';
import { DATA_FOLDER, locateContainerPath } from './container.js';
import { formatRepositoryPath, type Repository, readRepositoryVariables, revealEnvReferences } from './repository.js';
import type { PlannedService } from './services.js';

/** The names of what a program reads while it runs, unlike the manifests that only its build needs. */
const RUNTIME_FILE =
  /^\.env|^(?!package|[jt]sconfig|pyproject|pnpm|nest-cli|\.).*\.(env|ya?ml|json|toml|ini|conf|properties)$/;

/** `written` has the variables as the system file has them. */
export function checkVariables(repository: Repository, service: PlannedService, written: [string, string][]): string[] {
  const todos = written.flatMap(([name, template]) => {
    const value = revealEnvReferences(repository, template);
    if (value.includes('host.docker.internal'))
      return `${name} names the host of the containers, so run that server as a group, and give its address here`;
    const isUrlPath = /PREFIX|ROUTE|ENDPOINT|(BASE|ROOT|CONTEXT|API)_?PATH|UR[IL]$/.test(name) && value.startsWith('/');
    return isUrlPath || listContainerPaths(service, value).length === 0
      ? []
      : `${name} names a path of the container. Use one in {folder}, or in {dir} if ${service.name} writes there`;
  });
  for (const { path, isRaw } of service.envFiles) {
    const shown = formatRepositoryPath(repository, path);
    const changed = isRaw
      ? listChangedRawVariables(repository, path).filter((name) => !(name in service.environment))
      : [];
    if (!repository.kindOf(path)) todos.push(`create ${shown}, which has the variables of ${service.name}`);
    if (changed.length > 0)
      todos.push(`set ${changed.join(', ')} under "env", because "envFile" interprets the $, # and quotes of ${shown}`);
  }
  return todos;
}

/** In the format `raw`, a value is the rest of its line. */
function listChangedRawVariables(repository: Repository, file: string): string[] {
  const parsed = readRepositoryVariables(repository, file);
  const lines = [...(repository.read(file) ?? '').matchAll(/^[ \t]*([\w.-]+)=(.*)/gm)];
  return lines.filter(([, name, value]) => parsed.get(name!) !== value).map(([, name]) => name!);
}

/**
 * A program may have the path of a mounted or copied file built in, and nothing puts the file there in a run. That is no
 * problem if the file has the same place in the repository, or if `written`, the command with the variables, names it.
 */
export function checkPlacedFiles(repository: Repository, service: PlannedService, written: string): string[] {
  const { name, container, mounts, grants, start } = service;
  const copies = container.layers
    .map(({ to }) => to)
    .filter((to) => RUNTIME_FILE.test(basename(to)) || DATA_FOLDER.test(basename(to)));
  return [...new Set([...Object.keys(mounts), ...copies])].flatMap((target) => {
    const source = mounts[target] ?? locateContainerPath(repository, container, target);
    if (!source)
      return target in grants && !written.includes(target)
        ? `${target} will be absent, so give ${name} its content in another way, such as "files"`
        : [];
    const shown = formatRepositoryPath(repository, source);
    if (!repository.kindOf(source)) return target in grants ? `create ${shown}, which ${name} reads as ${target}` : [];
    const isInPlace =
      start.folder !== undefined && resolve(start.folder, relative(container.workdir, target)) === source;
    const isNamed = [source, ...(target in grants ? [] : [dirname(source)])].some(
      (path) => path !== repository.folder && written.includes(formatRepositoryPath(repository, path, '{folder}')),
    );
    const isUnrelated = source.endsWith('.sh') || (!(target in grants) && shown.startsWith('./../'));
    return isInPlace || isNamed || isUnrelated ? [] : `${target} will be absent, so make ${name} read ${shown} instead`;
  });
}

/** Returns what the user must supply so that the references in a text can be resolved. */
export function checkReferences(repository: Repository, text: string): string[] {
  const unset = new Map<string, Set<string>>();
  for (const [, file = '', name = ''] of text.matchAll(ENV_REFERENCE))
    if (!readRepositoryVariables(repository, resolve(repository.folder, file)).has(name))
      unset.set(file, (unset.get(file) ?? new Set<string>()).add(name));
  const files = new Set(Array.from(text.matchAll(FILE_REFERENCE), ([, file]) => file!));
  return [
    ...[...unset].map(([file, names]) => `set ${[...names].join(', ')} in ${file}`),
    ...[...files]
      .filter((file) => !repository.kindOf(resolve(repository.folder, file)))
      .map((file) => `create ${file}, which has a secret`),
  ];
}
