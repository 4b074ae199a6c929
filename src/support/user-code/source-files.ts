import { readFileSync, realpathSync, statSync } from 'node:fs';
import { basename, dirname, extname, join, relative, resolve } from 'node:path';
import { globSync } from 'tinyglobby';
import { findUpward } from '../package-root.js';
import { openTypeScriptProject, type TypeScriptProject } from '../typescript/project.js';
import { isTypeScriptFile } from '../typescript/user-modules.js';

/**
 * These functions find the files that a program consists of by reading its imports, without running it. Taking the whole
 * folder instead would let caches, results, editors' files and unrelated scripts make two equal programs differ.
 */

/** Absolute paths, by a name that is the same wherever the program is installed. */
export type SourceFiles = Map<string, string>;

export function kindOfPath(path: string): 'file' | 'folder' | undefined {
  try {
    const stats = statSync(path);
    return stats.isFile() ? 'file' : stats.isDirectory() ? 'folder' : undefined;
  } catch {
    // Any word of a command is tried as a path, so it may also be too long or lead through a file.
    return undefined;
  }
}

/**
 * Returns a file and the local files that it imports, directly or not. By default, the nearest `tsconfig` applies. The files in
 * `skipped` are neither returned nor read.
 */
export function findSources(main: string, tsconfig?: string, skipped: readonly string[] = []): SourceFiles {
  // Python and Node.js resolve imports from the target of a symbolic link.
  const file = realpathSync(main);
  // Names are relative to that target, so the configuration's folder must be a real path too.
  const config =
    tsconfig && kindOfPath(tsconfig) ? join(realpathSync(dirname(tsconfig)), basename(tsconfig)) : tsconfig;
  return followImports([[basename(main), file]], dirname(file), config, skipped);
}

/** Returns the local files that `python -m NAME` runs. */
export function findPythonModuleSources(name: string): SourceFiles {
  return followImports(resolvePythonModule(`${name}.__main__`, [process.cwd()]), process.cwd());
}

const FOLDER_SOURCES = ['**/*.{py,js,mjs,cjs,ts,mts,cts,tsx,go,rb,class,jar}', '**/go.mod'];
const NOT_SOURCES = ['**/{node_modules,runs,__pycache__,venv}/**'];
const MAX_FOLDER_DEPTH = 5;

/** Returns the source files in a folder that a command names, as in `go run ./node`. Hidden files are left out. */
export function findFolderSources(folder: string): SourceFiles {
  const names = globSync(FOLDER_SOURCES, { cwd: folder, ignore: NOT_SOURCES, deep: MAX_FOLDER_DEPTH });
  return new Map(names.map((name) => [name, join(folder, name)]));
}

type NamedFile = [name: string, path: string];

function followImports(
  first: readonly NamedFile[],
  home: string,
  tsconfig?: string,
  skipped: readonly string[] = [],
): SourceFiles {
  const sources: SourceFiles = new Map();
  const seen = new Set(skipped.map((path) => realpathSync(path)));
  const pythonPath = new Set([home, ...listOwnPythonPath()]);
  const pending = [...first];
  let project: TypeScriptProject | undefined;
  for (const [name, path] of pending) {
    const real = realpathSync(path);
    if (seen.has(real)) continue;
    seen.add(real);
    sources.set(sources.has(name) ? relative(home, path) : name, path);
    const text = readScript(path);
    if (isTypeScriptFile(path)) {
      tsconfig ??= findUpward('tsconfig.json', dirname(path));
      project ??= openProjectOrDefault(tsconfig);
      const files = [...project.listImports(text, path), ...findNamedScripts(text, path), ...listConfigFiles(tsconfig)];
      for (const file of files) pending.push([relative(home, file), file]);
    } else if (extname(path) === '.py' || /^#!.*python/.test(text)) {
      for (const folder of findAddedPythonFolders(text, dirname(path))) pythonPath.add(folder);
      pending.push(...findPythonImports(text, [name, path], [...pythonPath]));
    } else for (const file of findMentionedFiles(text, path)) pending.push([relative(home, file), file]);
  }
  return sources;
}

function openProjectOrDefault(tsconfig: string | undefined): TypeScriptProject {
  try {
    return openTypeScriptProject(tsconfig);
  } catch {
    // Starting the program reports the problem.
    return openTypeScriptProject(undefined);
  }
}

/** Returns a tsconfig.json and the local files that it extends. Their options change the compiled code. */
function listConfigFiles(tsconfig: string | undefined): string[] {
  const files = new Set(tsconfig !== undefined && kindOfPath(tsconfig) === 'file' ? [tsconfig] : []);
  for (const file of files) {
    const [, bases = ''] = /"extends"\s*:\s*("[^"]*"|\[[^\]]*\])/.exec(readFileSync(file, 'utf8')) ?? [];
    const names = [...bases.matchAll(/"(\.[^"]*)"/g)].map(([, name]) => [name!, `${name}.json`]);
    for (const base of findBeside(file, names)) files.add(base);
  }
  return [...files];
}

/** Leaves out the folders that `pip install --target` has filled, because another machine may install packages elsewhere. */
function listOwnPythonPath(): string[] {
  const hasInstalledPackages = (cwd: string) => globSync('*.dist-info', { cwd, onlyDirectories: true }).length > 0;
  return (process.env.PYTHONPATH?.split(':') ?? []).filter((folder) => folder !== '' && !hasInstalledPackages(folder));
}

const SCRIPT_EXTENSION = /\.(py|[cm]?[jt]s|tsx|ya?ml|sh|rb)$/i;
const MAX_SCRIPT_BYTES = 4 * 1024 * 1024;

/** Returns the text of a file that may load others, or '' for data and compiled programs. */
function readScript(path: string): string {
  if (statSync(path).size > MAX_SCRIPT_BYTES) return '';
  const text = readFileSync(path, 'utf8');
  return SCRIPT_EXTENSION.test(path) || text.startsWith('#!') ? text : '';
}

/** Whether a file holds a program, as opposed to data or to a shell script, which only starts one. */
export function isCodeFile(path: string): boolean {
  if (/\.(pyz?|[cm]?[jt]s|go|rb|pl|php|lua|java|class|jar|dll|wasm)$/.test(path)) return true;
  const isShellScript = extname(path) === '.sh' || /^#!.*\b(ba|da|k|z)?sh\b/.test(readScript(path));
  return !isShellScript && (statSync(path).mode & 0o111) !== 0 && extname(path) === '';
}

const PYTHON_IMPORT = /(?:^|[;:])[ \t]*(?:from[ \t]+([\w.]+)[ \t]+)?import[ \t]*(\([^)]*\)|(?:\\\r?\n|[^\n#;])+)/gm;

function findPythonImports(text: string, [name, path]: NamedFile, folders: readonly string[]): NamedFile[] {
  return [...text.matchAll(PYTHON_IMPORT)].flatMap(([, from, list]) => {
    const names = list!
      .replace(/#.*/g, '')
      .split(',')
      .map((item) => /[\w.]+/.exec(item)?.[0] ?? '');
    if (from === undefined) return names.flatMap((module) => resolvePythonModule(module, folders));
    const dots = /^\.*/.exec(from)![0].length;
    // Each imported name may be a submodule.
    const modules = names.map((member) => `${from}.${member}`);
    if (dots === 0) return modules.flatMap((module) => resolvePythonModule(module, folders));
    const up = '../'.repeat(dots);
    return modules
      .flatMap((module) => resolvePythonModule(module, [join(path, up)]))
      .map(([inner, file]): NamedFile => [join(name, up, inner), file]);
  });
}

/** Returns the files that importing `a.b` runs: `a.py`, or `a/__init__.py` and `a/b.py`, from the first folder with any. */
function resolvePythonModule(module: string, folders: readonly string[]): NamedFile[] {
  const parts = module.split('.').filter(Boolean);
  const stems = parts.map((_, i) => parts.slice(0, i + 1).join('/'));
  const names = stems.flatMap((stem) => [`${stem}.py`, `${stem}/__init__.py`]);
  for (const folder of folders) {
    const found = names.filter((name) => kindOfPath(join(folder, name)) === 'file');
    if (found.length > 0) return found.map((name) => [name, resolve(folder, name)]);
  }
  return [];
}

/** Guesses what a change of `sys.path` adds: a nearby parent folder, or a folder that the line names relative to one. */
function findAddedPythonFolders(text: string, folder: string): string[] {
  const parents = ['.', '..', '../..'].map((up) => resolve(folder, up));
  return [...text.matchAll(/sys\.path\.(?:append|insert)\((.*)/g)].flatMap(([, rest]) => {
    const named = [...rest!.matchAll(/['"](?:\{[^}]*\}\/)?([\w./-]+)['"]/g)].map(([, path]) => path!);
    return [...named.flatMap((path) => parents.map((parent) => join(parent, path))), ...parents];
  });
}

const JS_IMPORT = /\b(?:from|import|require)\s*\(?\s*['"`](\.\.?(?:\/[^'"`\n]*)?)['"`]/g;
const JS_SUFFIXES = ['', '.js', '.json', '/index.js'];
/** A script's name in a shell script or a system file. A prefix such as "$DIR/" is assumed to be the file's folder. */
const SCRIPT_NAME = /(?<![\w.-])(?:\.\.?\/)*\w[\w./-]*\.(?:py|[cm]?[jt]s|sh|rb|jar)\b/g;

function findMentionedFiles(text: string, path: string): string[] {
  const imported = [...text.matchAll(JS_IMPORT)].map(([, name]) => JS_SUFFIXES.map((suffix) => name + suffix));
  return [...findBeside(path, imported), ...findNamedScripts(text, path)];
}

function findNamedScripts(text: string, path: string): string[] {
  const isJavaScript = /\.[cm]?[jt]sx?$/.test(path) || /^#!.*\bnode\b/.test(text);
  // JavaScript names other things in its strings and comments, but a system file names its checkers in quotes.
  const scripts = isJavaScript
    ? [...text.matchAll(/['"]([\w./-]+\.[cm]?[jt]s)['"]/g)].map(([, name]) => [name!])
    : [...text.replace(/(^|\s)#.*/g, '').matchAll(SCRIPT_NAME)].map(([name]) => [name, name.replace(/^\w+\//, '')]);
  return findBeside(path, scripts);
}

/** Returns the first file that exists for each list of names, which are relative to the folder of `path`. */
function findBeside(path: string, alternatives: readonly string[][]): string[] {
  return alternatives.flatMap(
    (names) => names.map((name) => join(dirname(path), name)).find((file) => kindOfPath(file) === 'file') ?? [],
  );
}
