import { existsSync, readFileSync, realpathSync, statSync } from 'node:fs';
import { createRequire } from 'node:module';
import { basename, dirname, join, resolve } from 'node:path';
import type * as Tsconfig from 'get-tsconfig';

/** What a tsconfig.json means for running the project's files. */
export interface TypeScriptProject {
  /** The configuration, merged with those that it extends. */
  config: Tsconfig.TsConfigJsonResolved & { 'ts-node'?: { compilerOptions?: object; require?: string[] } };
  includes(file: string): boolean;
  /** Returns the file that a path or an alias from `paths` names. Packages are left to Node.js. */
  resolve(specifier: string, importer: string): string | undefined;
  /** Returns the files that a source text names in its imports, except for packages. */
  listImports(text: string, importer: string): string[];
}

const load = createRequire(import.meta.url);

const IMPORT = /\b(?:from|import|require)\s*\(?\s*['"`]([^'"`\n]+)['"`]/g;
const EXTENSIONS = ['.ts', '.tsx', '.js', '.json'];

/** Throws if the file, or one that it extends, cannot be read. */
export function openTypeScriptProject(tsconfig: string | undefined): TypeScriptProject {
  const { parseTsconfig, createFilesMatcher, createPathsMatcher } = load('get-tsconfig') as typeof Tsconfig;
  const parsed = tsconfig === undefined ? undefined : { path: tsconfig, config: parseTsconfig(tsconfig) };
  const expandAlias = parsed && createPathsMatcher(parsed);
  // Without the second argument, the library may write a file to learn whether names are case-sensitive.
  const match = parsed && createFilesMatcher(parsed, true);

  function resolveSpecifier(specifier: string, importer: string): string | undefined {
    if (/^(\/|\.\.?(\/|$))/.test(specifier)) {
      const isFolder = /(^|\/)\.{0,2}$/.test(specifier);
      return findSourceFile(resolve(dirname(importer), specifier, isFolder ? 'index' : ''));
    }
    return importer.includes('/node_modules/') ? undefined : expandAlias?.(specifier).map(findSourceFile).find(Boolean);
  }

  return {
    config: parsed?.config ?? {},
    includes: (file) => match?.(file) !== undefined,
    resolve: resolveSpecifier,
    listImports: (text, importer) =>
      [...text.matchAll(IMPORT)].flatMap(([, specifier]) => resolveSpecifier(specifier, importer) ?? []),
  };
}

/** An import may name the compiler's output instead of the source, omit the extension, or name a folder. */
function findSourceFile(path: string): string | undefined {
  const candidates = [
    path.replace(/\.([cm]?)js$/, '.$1ts'),
    path.replace(/\.jsx?$/, '.tsx'),
    path,
    ...[path, join(path, 'index')].flatMap((stem) => EXTENSIONS.map((extension) => stem + extension)),
  ];
  const file = candidates.find((candidate) => existsSync(candidate) && statSync(candidate).isFile());
  return file && realpathSync(file);
}

export type ModuleFormat = 'module' | 'commonjs';

/** Returns the format that a file's extension or the nearest package.json prescribes. */
export function declaredFormatOf(file: string): ModuleFormat | undefined {
  if (/\.m[jt]s$/.test(file)) return 'module';
  return /\.c[jt]s$/.test(file) ? 'commonjs' : packageTypeOf(dirname(file));
}

function packageTypeOf(folder: string): ModuleFormat | undefined {
  const file = join(folder, 'package.json');
  if (!existsSync(file))
    return folder === dirname(folder) || basename(folder) === 'node_modules'
      ? undefined
      : packageTypeOf(dirname(folder));
  const { type } = JSON.parse(readFileSync(file, 'utf8'));
  return type === 'module' || type === 'commonjs' ? type : undefined;
}
