import { basename, dirname, join, relative, resolve } from 'node:path';
import { ENV_REFERENCE, FILE_REFERENCE, parseEnvFile } from '../../clusters/definition/env-file.js';

/** All that the conversion sees of the machine. Paths are absolute. */
export interface Repository {
  /** The folder of the system file. */
  folder: string;
  kindOf(path: string): 'file' | 'folder' | undefined;
  /** Returns undefined unless the path is a text file. */
  read(path: string): string | undefined;
  /** Returns the names in a folder, or none if the path is no folder. */
  list(path: string): string[];
}

/** Returns the paths that exist for a path whose last part may contain `*`. */
export function matchRepositoryPaths(repository: Repository, path: string): string[] {
  if (!path.includes('*')) return repository.kindOf(path) ? [path] : [];
  const parts = basename(path).split('*');
  const pattern = new RegExp(`^${parts.map(RegExp.escape).join('.*')}$`);
  const names = repository.list(dirname(path)).filter((name) => pattern.test(name));
  return names.sort().map((name) => join(dirname(path), name));
}

export function readRepositoryJson(repository: Repository, file: string): Record<string, unknown> {
  try {
    return Object(JSON.parse(repository.read(file) ?? '{}'));
  } catch {
    return {};
  }
}

/** Returns a path as the system file has it. `base` is what stands for that file's folder. */
export function formatRepositoryPath({ folder }: Repository, path: string, base = '.'): string {
  return path === folder ? base : `${base}/${relative(folder, path)}`;
}

/** A fresh clone often has only an example of the file. */
export function findEnvFile(repository: Repository, path: string): string | undefined {
  const candidates = ['', '.example', '.sample', '.template', '.dist', '-sample'].map((ending) => path + ending);
  return candidates.find((candidate) => repository.kindOf(candidate) === 'file');
}

export function formatEnvReference({ folder }: Repository, file: string, name: string): string {
  return `{env:${relative(folder, file)}:${name}}`;
}

/** Returns a reference to each variable in a file. References take the place of values, so that no secret is copied. */
export function listEnvReferences(repository: Repository, file: string): Map<string, string> {
  const variables = [...readRepositoryVariables(repository, file)];
  return new Map(variables.map(([name, value]) => [name, value && formatEnvReference(repository, file, name)]));
}

/** Replaces references by their values, in order to recognize a path, a port or a host. */
export function revealEnvReferences(repository: Repository, text: string): string {
  const locate = (file: string) => resolve(repository.folder, file);
  return text
    .replace(FILE_REFERENCE, (_, file) => repository.read(locate(file))?.trimEnd() ?? '')
    .replace(ENV_REFERENCE, (_, file, name) => readRepositoryVariables(repository, locate(file)).get(name) ?? '');
}

export function readRepositoryVariables({ folder, read }: Repository, file: string): Map<string, string> {
  return parseEnvFile(read(file) ?? '', parseEnvFile(read(join(folder, '.env')) ?? ''));
}
