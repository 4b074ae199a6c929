import { spawnSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { createRequire, SourceMap } from 'node:module';
import { join } from 'node:path';
import { compiledEntry } from '../package-root.js';
import { declaredFormatOf, type ModuleFormat, openTypeScriptProject, type TypeScriptProject } from './project.js';
import type { TypeScriptRunner } from './runner-command.js';

/**
 * Compiles files as a runner would. The work is done by compiler-main.ts in a child process, because compilers use threads, clocks
 * and globals that a simulated program must not share. Results are cached on disk, so that only the first node pays for it.
 */

export interface CompiledFile {
  code: string;
  /** A source map. */
  map: string;
}

export type CompileResult = CompiledFile | { syntaxError: string; line: number };

export interface RunnerCompiler {
  project: TypeScriptProject;
  /** The path of esbuild or TypeScript. */
  library: string;
  cachePathOf(file: string, text: string, format: ModuleFormat): string;
  /** Throws if the compiler cannot be run. */
  compile(file: string, format: ModuleFormat): CompileResult;
}

const COMPILER_MAIN = compiledEntry('src/support/typescript/compiler-main.ts');
const COMPILE_TIMEOUT_MS = 60_000;

/** Throws if the compiler is not installed, or the configuration cannot be read. */
export function openRunnerCompiler(runner: TypeScriptRunner): RunnerCompiler {
  const project = openTypeScriptProject(runner.tsconfig);
  const { resolve } = createRequire(join(runner.folder, 'package.json'));
  const name = runner.name === 'tsx' ? 'esbuild' : 'typescript';
  const tools = [resolve(`${name}/package.json`), COMPILER_MAIN].map((file) => readFileSync(file, 'utf8'));
  const settings = hashJson([runner, project.config, tools, process.version]);
  const cachePathOf: RunnerCompiler['cachePathOf'] = (...source) =>
    join(runner.folder, '..', '.cache', 'touchstone', `compiled-${hashJson([settings, source])}.json`);

  function compile(file: string, format: ModuleFormat): CompileResult {
    try {
      return JSON.parse(readFileSync(cachePathOf(file, readFileSync(file, 'utf8'), format), 'utf8'));
    } catch {
      const args = [COMPILER_MAIN, JSON.stringify(runner), file, format];
      // The inherited environment would load the link.
      const options = { env: {}, encoding: 'utf8', maxBuffer: Infinity, timeout: COMPILE_TIMEOUT_MS } as const;
      const { status, stdout, stderr, error } = spawnSync(process.execPath, args, options);
      if (status !== 0) throw error ?? new Error(stderr);
      return JSON.parse(stdout);
    }
  }

  return { project, library: resolve(name), cachePathOf, compile };
}

function hashJson(value: unknown): string {
  return createHash('sha256').update(JSON.stringify(value)).digest('hex');
}

/** Unlike Node.js, the runners do not look at the syntax. */
export function runnerFormatOf(file: string): ModuleFormat {
  return declaredFormatOf(file) ?? 'commonjs';
}

const FRAME_POSITION = /^( +at (?:[^/\n]*? \(|async )?)(\/.+):(\d+):(\d+)/gm;
const sourceMaps = new WeakMap<CompiledFile, SourceMap>();

/** Replaces the positions in compiled code with those in the source. */
export function mapStackTrace(stack: string, compiledOf: (file: string) => CompileResult | undefined): string {
  return stack.replace(FRAME_POSITION, (frame, start, file, line, column) => {
    const compiled = compiledOf(file);
    if (compiled === undefined || !('map' in compiled)) return frame;
    if (!sourceMaps.has(compiled)) sourceMaps.set(compiled, new SourceMap(JSON.parse(compiled.map)));
    const entry = sourceMaps.get(compiled)!.findEntry(line - 1, column - 1);
    // The compiler's helper functions have no position in the source.
    const position = 'originalLine' in entry ? `:${entry.originalLine + 1}:${entry.originalColumn + 1}` : '';
    return start + file + position;
  });
}
