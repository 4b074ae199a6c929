import { accessSync, closeSync, constants, existsSync, openSync, readSync, statSync } from 'node:fs';
import { basename, delimiter, extname, join } from 'node:path';

/**
 * Why the system could not run a program that is named by a path, or by a word for PATH: the rest of a sentence about it.
 * Undefined: it would begin to.
 */
export function whyNotRunnable(program: string, environment: NodeJS.ProcessEnv = process.env): string | undefined {
  if (program.includes('/')) return checkFile(program, environment);
  const problems = searchPathFolders(environment).map((folder) => checkFile(join(folder, program), environment));
  if (problems.includes(undefined)) return undefined;
  return problems.find((why) => why !== MISSING) ?? `is no program on PATH`;
}

/** The script that a program is given to read and would not find: `nod.py` of `python3 nod.py`. */
export function findMissingScript([program, script]: readonly string[]): string | undefined {
  const isInterpreter = /^(python|node|ruby|perl|bash|sh)[\d.]*$/.test(basename(program ?? ''));
  return isInterpreter && /^[^-].*\.\w+$/.test(script ?? '') && !existsSync(script!) ? script : undefined;
}

/** Where a name without a slash is looked for. */
export function searchPathFolders({ PATH = '/usr/bin:/bin' }: NodeJS.ProcessEnv): string[] {
  return PATH.split(delimiter).map((folder) => (folder === '' ? '.' : folder));
}

const MISSING = 'is not there';

function checkFile(path: string, environment: NodeJS.ProcessEnv): string | undefined {
  try {
    if (statSync(path).isDirectory()) return 'is a folder';
  } catch {
    return MISSING;
  }
  try {
    accessSync(path, constants.X_OK);
  } catch {
    return `is not executable; if it is a program, chmod +x ${path} makes it so`;
  }
  return checkShebang(path, environment);
}

/** What reads a script stands in its first line. */
function checkShebang(path: string, environment: NodeJS.ProcessEnv): string | undefined {
  const start = readFileStart(path);
  const [line] = start.split('\n', 1) as [string];
  if (!line.startsWith('#!')) {
    const interpreter = INTERPRETERS[extname(path)];
    if (interpreter === undefined) return undefined;
    return `would be read by a shell, since it does not begin with a line such as #!/usr/bin/env ${interpreter}`;
  }
  if (line.endsWith('\r')) return "is a script whose first line ends as on Windows, so that what reads it isn't found";
  const [interpreter = '', name, ...more] = line.slice(2).trim().split(/\s+/);
  const usesEnv = /(^|\/)env$/.test(interpreter) && name !== undefined && more.length === 0 && /^[\w.+-]+$/.test(name);
  const why = checkInterpreter(usesEnv && !name.startsWith('-') ? name : interpreter, environment);
  return why === undefined ? undefined : `is a script to be read by ${why}`;
}

/** Only whether it is there: a reader is no script as a rule, and could lead in a circle. */
function checkInterpreter(interpreter: string, environment: NodeJS.ProcessEnv): string | undefined {
  const paths = interpreter.includes('/')
    ? [interpreter]
    : searchPathFolders(environment).map((folder) => join(folder, interpreter));
  const exists = paths.some((path) => statSync(path, { throwIfNoEntry: false })?.isFile() === true);
  return exists ? undefined : `${interpreter}, which is not there`;
}

/** Programs that a shell is asked to read when nothing else is said, and cannot. */
const INTERPRETERS: Readonly<Record<string, string>> = {
  '.py': 'python3',
  '.js': 'node',
  '.mjs': 'node',
  '.rb': 'ruby',
};

const MAX_SHEBANG_BYTES = 256;

/** The beginning of a file; '' where it may be run and not read. */
function readFileStart(path: string): string {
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
