/**
 * Prints the CompileResult of one file, and fills the cache for the files that it imports. Each file is compiled on its own and
 * without a type check. The arguments are a TypeScriptRunner as JSON, the file and its ModuleFormat.
 */
import { existsSync, mkdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { dirname } from 'node:path';
import { pathToFileURL } from 'node:url';
import type * as Esbuild from 'esbuild';
import { pruneCache } from '../files/user-cache.js';
import { type CompileResult, openRunnerCompiler, runnerFormatOf } from './compiler.js';
import type { ModuleFormat } from './project.js';
import type { TypeScriptRunner } from './runner-command.js';
import { isTypeScriptFile } from './user-modules.js';

const MAX_CACHED_FILES = 5000;

const load = createRequire(import.meta.url);
const runner: TypeScriptRunner = JSON.parse(process.argv[2]);
const { project, library, cachePathOf } = openRunnerCompiler(runner);

async function compileAsTsx(file: string, text: string, format: ModuleFormat): Promise<CompileResult> {
  const meta = { url: pathToFileURL(file).href, filename: file, dirname: dirname(file) };
  try {
    const { code, map } = await (load(library) as typeof Esbuild).transform(text, {
      loader: file.endsWith('x') ? 'tsx' : isTypeScriptFile(file) ? 'ts' : 'js',
      target: `node${process.versions.node}`,
      platform: 'node',
      keepNames: true,
      sourcemap: true,
      sourcesContent: false,
      tsconfigRaw: JSON.stringify(project.includes(file) ? project.config : {}),
      ...(format === 'module' ? { format: 'esm' } : { format: 'cjs', define: { 'import.meta': JSON.stringify(meta) } }),
    });
    return { code, map };
  } catch (error) {
    const [first] = (error as Esbuild.TransformFailure).errors ?? [];
    if (!first?.location) throw error;
    return { syntaxError: first.text, line: first.location.line };
  }
}

/** What ts-node uses in a project without a tsconfig.json. */
const TS_NODE_DEFAULTS = { target: 'es2021', module: 'node16', strict: true, esModuleInterop: true };

function compileAsTsNode(file: string, text: string, format: ModuleFormat): CompileResult {
  const typescript = load(library);
  const options = {
    ...(runner.tsconfig === undefined ? TS_NODE_DEFAULTS : project.config.compilerOptions),
    ...project.config['ts-node']?.compilerOptions,
    ...JSON.parse(runner.compilerOptions ?? '{}'),
    sourceMap: true,
    inlineSourceMap: false,
  };
  // With "node16" and its successors, a .ts file becomes CommonJS that keeps its import() calls.
  if (format === 'module') options.module = 'esnext';
  else if (!/^node/i.test(options.module)) options.module = 'commonjs';
  const { outputText, sourceMapText, diagnostics } = typescript.transpileModule(text, {
    fileName: file.replace(/\.[cm]?[jt]s$/, '.ts'),
    compilerOptions: typescript.convertCompilerOptionsFromJson(options, '.').options,
    reportDiagnostics: true,
  });
  const error = diagnostics.find((diagnostic: { file?: object }) => diagnostic.file !== undefined);
  if (error === undefined) return { code: outputText, map: sourceMapText };
  return {
    syntaxError: typescript.flattenDiagnosticMessageText(error.messageText, ' '),
    line: error.file.getLineAndCharacterOfPosition(error.start).line + 1,
  };
}

/** Returns false if the cache is read-only. Other processes may be reading it, so an entry appears at once. */
function store(path: string, result: string): boolean {
  try {
    mkdirSync(dirname(path), { recursive: true });
    writeFileSync(`${path}.${process.pid}`, result);
    renameSync(`${path}.${process.pid}`, path);
    return true;
  } catch {
    return false;
  }
}

async function compileWithImports(main: string, mainFormat: ModuleFormat): Promise<void> {
  const compile = runner.name === 'tsx' ? compileAsTsx : compileAsTsNode;
  const files = new Set([main]);
  for (const file of files) {
    const text = readFileSync(file, 'utf8');
    for (const imported of project.listImports(text, file).filter(isTypeScriptFile)) files.add(imported);
    const format = file === main ? mainFormat : runnerFormatOf(file);
    const path = cachePathOf(file, text, format);
    if (file !== main && existsSync(path)) continue;
    const result = JSON.stringify(await compile(file, text, format));
    if (file === main) process.stdout.write(result);
    if (!store(path, result)) return;
    if (file === main) pruneCache(dirname(path), 'compiled', MAX_CACHED_FILES);
  }
}

await compileWithImports(process.argv[3], process.argv[4] as ModuleFormat).catch((error: Error) => {
  process.stderr.write(error.message);
  process.exitCode = 1;
});
