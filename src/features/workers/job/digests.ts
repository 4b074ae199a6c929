import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { basename, join, resolve } from 'node:path';
import { globSync } from 'tinyglobby';
import { PACKAGE_ROOT } from '../../../support/package-root.js';
import { locateExecutable } from '../../../support/processes/executable-check.js';
import { parseGoRunCommand } from '../../../support/processes/go-command.js';
import { redactUrls } from '../../../support/secrets/redact.js';
import {
  findFolderSources,
  findPythonModuleSources,
  findSources,
  isCodeFile,
  kindOfPath,
  type SourceFiles,
} from '../../../support/user-code/source-files.js';
import { findTypeScriptLaunch } from '../../simulators/lockstep/typescript-launch.js';
import { latestGoModule } from '../../simulators/lockstep/wasi/go-modules.js';
import type { FileDigests, ProgramDigest } from './job-description.js';

export function sha256Of(data: string | Uint8Array): string {
  return createHash('sha256').update(data).digest('hex');
}

/** The shipped files that decide the result of a simulation. The mutants are built from code that is in the bundle. */
const BUILD_FILES = [
  'dist/chunks/*.js',
  'dist/bundle.cjs',
  'dist/src/features/simulators/lockstep/monitor-worker.js',
  'dist/links/**/*.mjs',
  'groups/*.yaml',
  'links/native/**/*.{c,h,ld,sh}',
  'links/python/**/*.py',
  'specs/*/spec.json',
];

let ownBuild: string | undefined;

/** Returns the digest of this installation, as it was at the first call. */
export function ownBuildDigest(): string {
  ownBuild ??= digestBuild(PACKAGE_ROOT);
  return ownBuild;
}

/** Returns the digest of the installation in `root`. A checkout and the package made from it have the same one. */
export function digestBuild(root: string): string {
  const names = globSync(BUILD_FILES, { cwd: root });
  return sha256Of(JSON.stringify(digestFiles(new Map(names.map((name) => [name, join(root, name)])))));
}

/** Returns the digests of a system file and of the modules that it loads. */
export function digestSystemFile(file: string): FileDigests {
  return digestFiles(findSources(file));
}

/** These are installed per machine, so only their name is compared, without the version. */
const INTERPRETER =
  /^(python|pypy|node|tsx|ts-node|deno|bun|ruby|perl|php|lua|java|dotnet|go|uv|npx|npm|yarn|pnpm|bash|sh|env)[\d.]*$/;

/** Identifies the program that a command starts from the current directory, by the files that its words name. */
export function digestProgram(command: readonly string[]): ProgramDigest {
  const { words, sources } = findProgramSources(command);
  return { words, files: digestFiles(sources) };
}

/** Returns the files that a command runs, and its words without the parts that differ between machines. */
export function findProgramSources([program = '', ...args]: readonly string[]): {
  words: string[];
  sources: SourceFiles;
  /** False if the files only start the program, as `make` or a shell script may, so that its code is unknown. */
  hasCode: boolean;
} {
  const sources: SourceFiles = new Map();
  let hasCode = false;
  const add = (found: SourceFiles, isLauncher = false): void => {
    hasCode ||= !isLauncher && [...found.values()].some(isCodeFile);
    // Two arguments may name different files with the same base name.
    for (const [name, path] of found)
      sources.set((sources.get(name) ?? path) === path ? name : `${name} (${sources.size})`, path);
  };
  // A Go program's module stands for all of its sources. Only its own arguments may name further files.
  const module = latestGoModule([program, ...args]);
  const firstFile = module === undefined ? 0 : args.length - parseGoRunCommand([program, ...args])!.args.length;
  if (module !== undefined) {
    sources.set(`module-${module.version}.wasm`, module.path);
    hasCode = true;
  }
  const interpreter = INTERPRETER.exec(basename(program))?.[1];
  const executable = interpreter === undefined ? locateExecutable(program) : undefined;
  // A program on the PATH is more often a build tool than the node.
  if (executable !== undefined) add(findSources(executable), !program.includes('/'));
  if (/^(npm|yarn|pnpm)$/.test(interpreter ?? '')) add(findPackageScriptSources(args));
  const tsconfig = findTypeScriptLaunch([program, ...args])?.runner.tsconfig;
  const words = args.map((word, i) => {
    if (args[i - 1] === '-m' && /^(python|pypy|uv|env)$/.test(interpreter ?? '')) {
      add(findPythonModuleSources(word));
      return word;
    }
    const [, flag = '', path] = /^(--?[\w-]+=)?(.*)$/s.exec(word)!;
    const kind = kindOfPath(path!);
    // A plain word such as "run" may be the name of an unrelated folder.
    if (kind === undefined || (kind === 'folder' && !/^\.|\//.test(path!))) return redactUrls(word);
    if (i >= firstFile)
      add(kind === 'file' ? findSources(resolve(path!), tsconfig) : findFolderSources(resolve(path!)));
    return flag + (kind === 'file' ? basename(path!) : 'FOLDER');
  });
  // Users copy the command from messages, and many machines have no "python".
  const name = interpreter === 'python' ? 'python3' : (interpreter ?? basename(program));
  return { words: [name, ...words], sources, hasCode };
}

/** Returns the files that the package.json scripts among `args` name, and the scripts that those run in turn. */
function findPackageScriptSources(args: readonly string[]): SourceFiles {
  const scripts = readPackageScripts();
  const words = new Set(args);
  for (const word of words)
    for (const name of [`pre${word}`, word])
      for (const part of scripts.get(name)?.split(/[\s"';&|]+/) ?? []) words.add(part);
  if (words.size === new Set(args).size) return new Map();
  return findProgramSources(['env', 'package.json', ...words]).sources;
}

function readPackageScripts(): Map<string, string> {
  try {
    const scripts = Object.entries(JSON.parse(readFileSync('package.json', 'utf8')).scripts);
    return new Map(scripts.map(([name, text]) => [name, String(text)]));
  } catch {
    // The package manager reports a missing or invalid file when the node starts.
    return new Map();
  }
}

/** Returns a warning for each command of which no code is compared between machines. */
export function describeUncomparedPrograms(commands: readonly (readonly string[])[]): string[] {
  return [...new Map(commands.map((command) => [command.join('\0'), command])).values()]
    .map(findProgramSources)
    .filter(({ hasCode }) => !hasCode)
    .map(
      ({ words }) =>
        `Warning: the files that "${words.join(' ')}" runs were not compared between the machines, because the command does not name them. ` +
        'Another machine may be testing another version. Name the program\'s file, as in "node node.mjs" or "./my-node".',
    );
}

function digestFiles(sources: SourceFiles): FileDigests {
  return Object.fromEntries(
    [...sources.keys()].sort().map((name) => [name, sha256Of(readFileSync(sources.get(name)!))]),
  );
}
