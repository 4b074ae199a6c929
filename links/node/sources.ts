/** Finds and reads the program's modules. Results are cached for the life of the process. */
import { createRequire, isBuiltin } from 'node:module';
import { basename, extname } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { compileFunction } from 'node:vm';
import { runnerFormatOf } from '../../src/support/typescript/compiler.js';
import { declaredFormatOf } from '../../src/support/typescript/project.js';
import { isTypeScriptFile } from '../../src/support/typescript/user-modules.js';
import { refuse } from './incarnation.js';
import { nodeError, realFs } from './real.js';
import { compileWithRunner, resolveWithRunner, runnerName, stripTypes } from './typescript.js';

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
    isBuiltin(specifier)
      ? specifier.replace(/^(node:)?/, 'node:')
      : (resolveWithRunner(specifier, file) ?? nativeRequireOf(file).resolve(specifier)),
  ),
);

/** Like `requireResolverOf`, for imports. */
export const importResolverOf = memoize((file) =>
  memoize((specifier) => {
    const source = resolveWithRunner(specifier, file);
    if (source !== undefined) return source;
    const url = import.meta.resolve(specifier, pathToFileURL(file).href);
    if (url.startsWith('node:')) return url;
    if (!url.startsWith('file:')) refuse(`imports a ${url.split(':')[0]}: URL`, locateImport(specifier, file));
    // Node.js loads a file anew for each query or fragment.
    if (/[?#]/.test(url)) refuse('imports a module with a query or a fragment', locateImport(specifier, file));
    const path = fileURLToPath(url);
    if (realFs.statSync(path, { throwIfNoEntry: false })?.isFile()) return path;
    // The `imports` or `exports` of a package may also name a file that has not been compiled.
    const uncompiled = resolveWithRunner(path, file);
    if (uncompiled !== undefined) return uncompiled;
    throw nodeError('ERR_MODULE_NOT_FOUND', `Cannot find module '${path}' imported from ${file}`);
  }),
);

/** Returns " at FILE:LINE" for an import. A static import has no stack, so this searches the importer's text. */
export function locateImport(specifier: string, importer: string): string {
  const lines = realFs.readFileSync(importer, 'utf8').split('\n');
  const index = lines.findIndex((line) => line.includes(`'${specifier}'`) || line.includes(`"${specifier}"`));
  return index < 0 ? ` in ${basename(importer)}` : ` at ${basename(importer)}:${index + 1}`;
}

/** If neither the extension nor package.json gives the format, Node.js first tries CommonJS. */
function hasModuleSyntax(text: string): boolean {
  try {
    compileFunction(text, COMMONJS_PARAMETERS);
    return false;
  } catch (error) {
    return /import statement|token 'export'|import\.meta|await is only valid/.test(String(error));
  }
}

export const readModuleSource = memoize((file): ModuleSource => {
  const extension = extname(file);
  if (extension === '.node') refuse(`loads the native add-on ${basename(file)}`);
  if (extension === '.wasm') refuse(`imports the WebAssembly module ${basename(file)}`, '');
  const raw = realFs.readFileSync(file, 'utf8').replace(/^\uFEFF/, '');
  if (extension === '.json') return { format: 'json', text: raw };
  if (runnerName() !== undefined && isTypeScriptFile(file)) {
    const format = runnerFormatOf(file);
    return { format, text: compileWithRunner(file, format) };
  }
  const text = isTypeScriptFile(file) ? stripTypes(file, raw) : raw;
  return { format: declaredFormatOf(file) ?? (hasModuleSyntax(text) ? 'module' : 'commonjs'), text };
});

/** Returns the code that require() runs. A runner's compiler can turn an ES module into CommonJS. */
export function readCommonJs(file: string): string {
  const { format, text } = readModuleSource(file);
  return format === 'module' ? compileWithRunner(file, 'commonjs') : text;
}
