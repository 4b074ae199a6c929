import { accessSync, closeSync, constants, existsSync, openSync, readSync, statSync } from 'node:fs';
import { basename, delimiter, extname, join, resolve } from 'node:path';
import { parseRunnerCommand } from '../typescript/runner-command.js';

/**
 * Explains why the OS could not execute a program, given as a path or as a name on PATH. The result completes a sentence
 * whose subject is the program. Returns undefined if the program would start.
 */
export function whyNotRunnable(program: string, environment: NodeJS.ProcessEnv = process.env): string | undefined {
  if (isWasmFile(program)) return statSync(program, { throwIfNoEntry: false })?.isFile() ? undefined : MISSING;
  if (program.includes('/')) return checkFile(program, environment);
  const problems = searchPathFolders(environment).map((folder) => checkFile(join(folder, program), environment));
  if (problems.includes(undefined)) return undefined;
  return problems.find((why) => why !== MISSING) ?? NOT_ON_PATH;
}

/** Returns whether a program is a WebAssembly module. The simulator runs such a file, which need not be executable. */
export function isWasmFile(program: string): boolean {
  return program.endsWith('.wasm');
}

/** Returns the absolute path of the file that the OS would execute for a program, if there is one. */
export function locateExecutable(program: string, environment: NodeJS.ProcessEnv = process.env): string | undefined {
  const isPath = program.includes('/') || isWasmFile(program);
  const paths = isPath ? [program] : searchPathFolders(environment).map((folder) => join(folder, program));
  return paths.map((path) => resolve(path)).find((path) => whyNotRunnable(path) === undefined);
}

/** Returns the script argument of an interpreter command if that file does not exist: `nod.py` in `python3 nod.py`. */
export function findMissingScript(command: readonly string[]): string | undefined {
  const typescript = parseRunnerCommand(command, locateExecutable);
  const [program, script] = typescript ? [typescript.node, ...typescript.args] : command;
  const isInterpreter = /^(python|node|ruby|perl|bash|sh)[\d.]*$/.test(basename(program ?? ''));
  return isInterpreter && /^[^-].*\.\w+$/.test(script ?? '') && !existsSync(script!) ? script : undefined;
}

/** Returns the folders that are searched for a program name without a slash. */
export function searchPathFolders({ PATH = '/usr/bin:/bin' }: NodeJS.ProcessEnv): string[] {
  return PATH.split(delimiter).map((folder) => (folder === '' ? '.' : folder));
}

export const NOT_ON_PATH = 'was not found on PATH';
const MISSING = 'does not exist';

function checkFile(path: string, environment: NodeJS.ProcessEnv): string | undefined {
  try {
    if (statSync(path).isDirectory()) return 'is a folder';
  } catch {
    return MISSING;
  }
  try {
    accessSync(path, constants.X_OK);
  } catch {
    return `is not executable; if it is a program, run chmod +x ${path}`;
  }
  return checkShebang(path, environment);
}

/** Checks the `#!` line of a script. */
function checkShebang(path: string, environment: NodeJS.ProcessEnv): string | undefined {
  const start = readFileStart(path);
  const [line] = start.split('\n', 1) as [string];
  if (!line.startsWith('#!')) {
    const interpreter = INTERPRETERS[extname(path)];
    if (interpreter === undefined) return undefined;
    return `has no #! line, so it would run as a shell script; add a first line such as #!/usr/bin/env ${interpreter}`;
  }
  if (line.endsWith('\r')) return 'has Windows line endings, so the interpreter in its #! line cannot be found';
  const [interpreter = '', name, ...more] = line.slice(2).trim().split(/\s+/);
  const usesEnv = /(^|\/)env$/.test(interpreter) && name !== undefined && more.length === 0 && /^[\w.+-]+$/.test(name);
  const needed = usesEnv && !name.startsWith('-') ? name : interpreter;
  return interpreterExists(needed, environment) ? undefined : `needs the interpreter ${needed}, which was not found`;
}

/** Checks only for existence. An interpreter is rarely a script itself, and following #! lines could loop. */
function interpreterExists(interpreter: string, environment: NodeJS.ProcessEnv): boolean {
  const paths = interpreter.includes('/')
    ? [interpreter]
    : searchPathFolders(environment).map((folder) => join(folder, interpreter));
  return paths.some((path) => statSync(path, { throwIfNoEntry: false })?.isFile() === true);
}

/** Interpreters by file extension. Without a #! line, the OS would pass these scripts to a shell, which would fail. */
const INTERPRETERS: Readonly<Record<string, string>> = {
  '.py': 'python3',
  '.js': 'node',
  '.mjs': 'node',
  '.rb': 'ruby',
};

const MAX_SHEBANG_BYTES = 256;

/** Returns the first bytes of a file, or '' if it is executable but not readable. */
export function readFileStart(path: string): string {
  try {
    const file = openSync(path, 'r');
    try {
      const bytes = Buffer.alloc(MAX_SHEBANG_BYTES);
      return bytes.toString('latin1', 0, readSync(file, bytes, 0, MAX_SHEBANG_BYTES, 0));
    } finally {
      closeSync(file);
    }
  } catch {
    return '';
  }
}
