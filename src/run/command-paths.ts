import { existsSync, statSync } from 'node:fs';
import { dirname, isAbsolute, join, relative, resolve } from 'node:path';
import { parseGoRunCommand } from '../support/processes/go-command.js';

// In a kept failure, a path that begins with ./ or ../ is relative to the file, so that the project can move.

const RELATIVE_PATH = /^\.\.?(\/|$)/;

/** Converts a command of a kept failure in `folder` to one that works from any directory. */
export function resolveCommandPaths(command: readonly string[], folder: string): string[] {
  return mapPaths(command, (word) => (RELATIVE_PATH.test(word) ? resolve(folder, word) : word));
}

/** Converts a command that works from the current directory to one for a kept failure in `folder`. */
export function relativizeCommandPaths(command: readonly string[], folder: string): string[] {
  const roots = [resolve(), findRepository(resolve(folder)) ?? resolve(folder, '..')];
  const isGo = parseGoRunCommand(command) !== undefined;
  function isProjectPath(word: string, isProgram: boolean): boolean {
    if (isAbsolute(word)) return roots.some((root) => `${word}/`.startsWith(`${root}/`));
    if (isGo || RELATIVE_PATH.test(word)) return true;
    // A bare program comes from PATH, and a bare argument may equal the name of a folder by chance.
    return existsSync(word) && (word.includes('/') || (!isProgram && statSync(word).isFile()));
  }
  const needsDirectory = isGo && findGoDirectory(command) < 0;
  return mapPaths(needsDirectory ? command.toSpliced(2, 0, '-C', '.') : command, (word, index) => {
    if (word === process.execPath) return 'node';
    if (!isProjectPath(word, index === 0)) return word;
    const path = relative(folder, word);
    return RELATIVE_PATH.test(path) ? path : `./${path}`;
  });
}

/** Converts each word that may be a path, and the value in `--flag=value`. */
function mapPaths(command: readonly string[], convert: (word: string, index: number) => string): string[] {
  // The other paths of `go run` are relative to its directory.
  const only = parseGoRunCommand(command) && findGoDirectory(command);
  return command.map((word, index) => {
    const flag = /^-[\w-]+=/.exec(word)?.[0] ?? '';
    return (only ?? index) === index ? flag + convert(word.slice(flag.length), index) : word;
  });
}

/** Returns the index of the word with the value of `-C`, which must be Go's first flag, or -1. */
function findGoDirectory(command: readonly string[]): number {
  const index = command.slice(0, 3).findIndex((word) => /^-C(=|$)/.test(word));
  return command[index] === '-C' ? index + 1 : index;
}

function findRepository(folder: string): string | undefined {
  if (existsSync(join(folder, '.git'))) return folder;
  return dirname(folder) === folder ? undefined : findRepository(dirname(folder));
}
