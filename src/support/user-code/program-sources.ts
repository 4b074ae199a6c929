import { statSync } from 'node:fs';
import { basename, delimiter, resolve } from 'node:path';
import { findFolderSources, findPythonModuleSources, findSources, kindOfPath } from './source-files.js';

/** The files and folders that a command names, and its other text. */
export interface ProgramInputs {
  paths: string[];
  text: string;
}

/** Another build of one of these is a change of the machine, and fixes no bug of the user. */
const INTERPRETER = /^(node(js)?|deno|bun|python|pypy|ruby|perl|php|java|dotnet|env|(ba|da)?sh)[\d.]*$/;

/** The files of each named path. Following imports is too slow to repeat in every run. */
const sourceLists = new Map<string, { files: string[]; stamp: string }>();

export function findCommandInputs({ argv, cwd }: { argv: readonly string[]; cwd: string }): ProgramInputs {
  const words = argv.flatMap((word) => word.split(delimiter)).filter(Boolean);
  const isPath = (word: string) => kindOfPath(resolve(cwd, word)) !== undefined;
  const modules = argv.flatMap((word, i) => (argv[i - 1] === '-m' ? [...findPythonModuleSources(word).values()] : []));
  // A folder elsewhere, such as /tmp, is more likely a place for data.
  const paths = words
    .map((word) => resolve(cwd, word))
    .filter((path) => kindOfPath(path) === 'file' || path.startsWith(cwd));
  return { paths: [...paths, ...modules], text: words.filter((word) => !isPath(word)).join(' ') };
}

/** Returns the user's own files among those that the programs at `paths` consist of. It builds nothing. */
export function listProgramSources(paths: readonly string[]): string[] {
  const own = [...new Set(paths)].filter((path) => kindOfPath(path) === 'folder' || !INTERPRETER.test(basename(path)));
  return [...new Set(own.flatMap(listSources))];
}

function listSources(path: string): string[] {
  const kind = kindOfPath(path);
  if (kind === undefined) return [];
  const stampOf = (files: string[]) =>
    [path, ...files].map((file) => statSync(file, { throwIfNoEntry: false })?.ctimeMs).join();
  try {
    const known = sourceLists.get(path);
    if (known && known.stamp === stampOf(known.files)) return known.files;
    const files = [...(kind === 'file' ? findSources(path) : findFolderSources(path)).values()];
    sourceLists.set(path, { files, stamp: stampOf(files) });
    return files;
  } catch {
    // If the program needs a file that cannot be read, starting it gives the better message.
    return [];
  }
}
