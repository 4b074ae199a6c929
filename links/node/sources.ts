/** Finds and reads the program's modules. Results are cached for the life of the process. */
import Module, { createRequire, isBuiltin } from 'node:module';
import { basename, dirname, extname, join } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { compileFunction } from 'node:vm';
import { refuse } from './incarnation.js';
import { nodeError, realFs, type Untyped } from './real.js';

export interface ModuleSource {
  format: 'module' | 'commonjs' | 'json';
  text: string;
}

export const COMMONJS_PARAMETERS = ['exports', 'require', 'module', '__filename', '__dirname'];

/** Caches a function by its first argument. */
export function memoize<Value, Rest extends unknown[]>(compute: (key: string, ...rest: Rest) => Value) {
  const values = new Map<string, Value>();
  return (key: string, ...rest: Rest): Value => {
    if (!values.has(key)) values.set(key, compute(key, ...rest));
    return values.get(key)!;
  };
}

/** Returns Node.js's own require() for a file. */
export const nativeRequireOf = memoize((file) => createRequire(file));

/** Returns a resolver for the require() calls in `file`. It returns an absolute path, or "node:" and a name. */
export const requireResolverOf = memoize((file) =>
  memoize((specifier) =>
    isBuiltin(specifier) ? specifier.replace(/^(node:)?/, 'node:') : nativeRequireOf(file).resolve(specifier),
  ),
);

/** Like `requireResolverOf`, for imports. */
export const importResolverOf = memoize((file) =>
  memoize((specifier) => {
    const url = import.meta.resolve(specifier, pathToFileURL(file).href);
    if (url.startsWith('node:')) return url;
    if (!url.startsWith('file:')) refuse(`imports a ${url.split(':')[0]}: URL`, locateImport(specifier, file));
    const path = fileURLToPath(url);
    if (realFs.statSync(path, { throwIfNoEntry: false })?.isFile()) return path;
    throw nodeError('ERR_MODULE_NOT_FOUND', `Cannot find module '${path}' imported from ${file}`);
  }),
);

/** Returns " at FILE:LINE" for an import. A static import has no stack, so this searches the importer's text. */
export function locateImport(specifier: string, importer: string): string {
  const lines = readModuleSource(importer).text.split('\n');
  const index = lines.findIndex((line) => line.includes(`'${specifier}'`) || line.includes(`"${specifier}"`));
  return index < 0 ? ` in ${basename(importer)}` : ` at ${basename(importer)}:${index + 1}`;
}

/** Returns the `type` in the nearest package.json. */
const packageTypeOf: (folder: string) => string | undefined = memoize((folder) => {
  const file = join(folder, 'package.json');
  if (realFs.existsSync(file)) return JSON.parse(realFs.readFileSync(file, 'utf8')).type;
  return folder === dirname(folder) || basename(folder) === 'node_modules' ? undefined : packageTypeOf(dirname(folder));
});

/** If neither the extension nor package.json gives the format, Node.js first tries CommonJS. */
function hasModuleSyntax(text: string): boolean {
  try {
    compileFunction(text, COMMONJS_PARAMETERS);
    return false;
  } catch (error) {
    return /import statement|token 'export'|import\.meta|await is only valid/.test(String(error));
  }
}

function stripTypes(file: string, text: string): string {
  const { typescript } = process.features as Untyped;
  if (!typescript) refuse(`runs ${basename(file)} without compiling it, which this Node.js cannot do by itself`, '');
  return (Module as Untyped).stripTypeScriptTypes(text, { mode: typescript });
}

export const readModuleSource = memoize((file): ModuleSource => {
  const extension = extname(file);
  if (extension === '.node') refuse(`loads the native add-on ${basename(file)}`);
  const raw = realFs.readFileSync(file, 'utf8').replace(/^\uFEFF/, '');
  if (extension === '.json') return { format: 'json', text: raw };
  const text = /^\.[cm]?ts$/.test(extension) ? stripTypes(file, raw) : raw;
  const type = /^\.m[jt]s$/.test(extension)
    ? 'module'
    : /^\.c[jt]s$/.test(extension)
      ? 'commonjs'
      : packageTypeOf(dirname(file));
  const isModule = type === undefined ? hasModuleSyntax(text) : type === 'module';
  return { format: isModule ? 'module' : 'commonjs', text };
});
