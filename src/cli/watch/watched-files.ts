/**
 * Decides which files `--watch` reacts to, without running any of the user's code. They are the files that the command line leads to,
 * wherever they are, and the source files below the current directory, because a program may load one in a way that its text does
 * not show. Any other file may be a node's data or one of our reports.
 */

import { readFileSync } from 'node:fs';
import { basename, dirname, join, relative, resolve, sep } from 'node:path';
import { load } from 'js-yaml';
import { resolveScenarioFiles } from '../../app/scenario-files.js';
import { splitCommand } from '../../app/split-command.js';
import { findSystemFileArgument } from '../../app/system-argument.js';
import { findPythonModuleSources, findSources, isCodeFile, kindOfPath } from '../../support/user-code/source-files.js';

/** All paths are absolute. */
export interface WatchedPaths {
  files: Set<string>;
  sourceFolders: Set<string>;
  scenarioFolders: Set<string>;
}

/** What the command line names. */
export interface WatchInputs {
  scenarios: readonly string[];
  systems: readonly string[];
  /** The command lines of programs. */
  commands: readonly string[];
  otherFiles: readonly string[];
}

const SOURCE_FILE =
  /\.(py|[cm]?[jt]sx?|go|rs|java|kt|scala|cs|rb|php|exs?|erl|lua|pl|sh|c|cc|cpp|h|hpp|sql)$|^(package\.json|tsconfig\.json|go\.mod|Cargo\.toml|pom\.xml)$/;
const SCENARIO_FILE = /\.ya?ml$/i;
/** Hidden files, such as an editor's, and the folders of packages, builds and runs. */
const SKIPPED_NAME = /^(\..*|node_modules|__pycache__|venv|vendor|dist|build|target|runs)$/;

export function createWatchedPaths(): WatchedPaths {
  return { files: new Set(), sourceFolders: new Set([process.cwd()]), scenarioFolders: new Set() };
}

/** Adds what the inputs lead to now. Nothing is removed, so a file stays watched while it is deleted or its importer is invalid. */
export function addWatchedPaths(paths: WatchedPaths, { scenarios, systems, commands, otherFiles }: WatchInputs): void {
  const visited = new Set<string>();

  function addFile(path: string): void {
    paths.files.add(resolve(path));
    for (const file of attempt(() => [...findSources(path).values()]) ?? []) paths.files.add(resolve(file));
  }

  /** Unless `isCertain`, the text may be anything, such as the path of a node's data. */
  function addCommand(command: string, folder: string, isCertain = false): void {
    const words = attempt(() => splitCommand(command)) ?? [];
    for (const [i, word] of words.entries()) {
      const path = resolve(folder, word.replace(/^--?[\w-]+=/, ''));
      const kind = kindOfPath(path);
      if (kind === 'folder' && word.startsWith('.')) paths.sourceFolders.add(path);
      else if (isCertain && i === 0 && word.includes('/')) addFile(path);
      else if (kind === 'file' && (SOURCE_FILE.test(path) || attempt(() => isCodeFile(path)))) addFile(path);
      else if (words[i - 1] === '-m')
        for (const file of attempt(() => [...findPythonModuleSources(word).values()]) ?? []) paths.files.add(file);
    }
  }

  /** Returns the keys of a scenario or a system file. Any of its strings may be a command. */
  function addDocument(path: string): Record<string, unknown> {
    if (visited.has(path)) return {};
    visited.add(path);
    addFile(path);
    const document = Object(attempt(() => load(readFileSync(path, 'utf8'))));
    const folder = dirname(path);
    for (const text of listStrings(document)) if (text.includes('.')) addCommand(text, folder);
    for (const system of [document.system, document.extends])
      if (typeof system === 'string' && /[./]/.test(system)) addSystem(resolve(folder, system));
    if (typeof document.specification === 'string') paths.files.add(resolve(folder, document.specification));
    return document;
  }

  function addSystem(argument: string): void {
    const file = findSystemFileArgument(argument);
    if (file === undefined) return;
    const folder = dirname(resolve(file));
    const { scenarios = 'scenarios' } = addDocument(resolve(file));
    paths.sourceFolders.add(folder);
    if (systems.includes(argument) && typeof scenarios === 'string')
      paths.scenarioFolders.add(resolve(folder, scenarios));
  }

  systems.forEach(addSystem);
  for (const argument of scenarios) {
    const globStart = argument.search(/[*?{[]/);
    if (kindOfPath(argument) === 'folder') paths.scenarioFolders.add(resolve(argument));
    else if (globStart >= 0) paths.scenarioFolders.add(resolve(dirname(`${argument.slice(0, globStart)}_`)));
    for (const file of attempt(() => listScenarioFiles(argument)) ?? []) addDocument(resolve(file));
  }
  for (const command of commands) addCommand(command, process.cwd(), true);
  otherFiles.forEach(addFile);
}

function listScenarioFiles(argument: string): string[] {
  return kindOfPath(argument) === 'folder' || /[*?{[.]/.test(argument) ? resolveScenarioFiles([argument]) : [];
}

/** An alias of YAML may make a document cyclic, or exponentially large, so each value is visited once. */
function listStrings(document: object): string[] {
  const values = new Set<unknown>([document]);
  for (const value of values)
    if (typeof value === 'object' && value !== null) for (const inner of Object.values(value)) values.add(inner);
  return [...values].filter((value) => typeof value === 'string');
}

/** A file may be missing or half written. The run reports that. */
function attempt<Result>(read: () => Result): Result | undefined {
  try {
    return read();
  } catch {
    return undefined;
  }
}

/** Returns whether a file matters, or a folder may contain such a file. `outputs` are the folders that the command writes to. */
export function isWatchedPath(
  paths: WatchedPaths,
  outputs: readonly string[],
  path: string,
  isFolder: boolean,
): boolean {
  if (paths.files.has(path)) return true;
  const contains = (folder: string, inner: string) => join(inner, sep).startsWith(join(folder, sep));
  if (outputs.some((folder) => contains(folder, path) && !contains(folder, process.cwd()))) return false;
  const isBelow = (folder: string) =>
    contains(folder, path) &&
    !relative(folder, path)
      .split(sep)
      .some((name) => SKIPPED_NAME.test(name));
  const isIn = (folders: Set<string>, pattern: RegExp) =>
    (isFolder || pattern.test(basename(path))) && [...folders].some(isBelow);
  return isIn(paths.sourceFolders, SOURCE_FILE) || isIn(paths.scenarioFolders, SCENARIO_FILE);
}
