/** Takes the place of tsx or ts-node, if the program's command names one. */

import Module from 'node:module';
import { basename } from 'node:path';
import { pathToFileURL } from 'node:url';
import {
  type CompiledFile,
  mapStackTrace,
  openRunnerCompiler,
  type RunnerCompiler,
} from '../../src/support/typescript/compiler.js';
import type { ModuleFormat } from '../../src/support/typescript/project.js';
import {
  REPLACED_MODULE,
  RUNNER_VARIABLE,
  type TypeScriptRunner,
} from '../../src/support/typescript/runner-command.js';
import { incarnation, refuse, requireOwnProcess } from './incarnation.js';
import { realFs, realm } from './real.js';

let adopted: string | undefined;
let runner: TypeScriptRunner | undefined;
let compiler: RunnerCompiler | undefined;
const compiledFiles = new Map<string, CompiledFile>();

/** Call before an incarnation loads a module. Modules are cached by path, so all incarnations of a process need the same runner. */
export function adoptRunner(): void {
  const wanted = incarnation.launch.env[RUNNER_VARIABLE] ?? '';
  adopted ??= wanted;
  if (adopted !== wanted) requireOwnProcess();
  if (wanted === '' || compiler !== undefined) return;
  runner = JSON.parse(wanted);
  compiler = refuseOnError(() => openRunnerCompiler(runner!));
}

export function runnerName(): TypeScriptRunner['name'] | undefined {
  return runner?.name;
}

/** Returns the modules that ts-node's configuration loads before the script, each with the file that names it. */
export function listRunnerPreloads(): { specifier: string; importer: string }[] {
  const specifiers = (runner?.name === 'ts-node' && compiler!.project.config['ts-node']?.require) || [];
  return specifiers
    .filter((name) => !REPLACED_MODULE.test(name))
    .map((specifier) => ({ specifier, importer: runner!.tsconfig! }));
}

/** Returns undefined if Node.js's own rules apply, as they do in a package that ships its sources beside its code. */
export function resolveWithRunner(specifier: string, importer: string): string | undefined {
  if (Module.isBuiltin(specifier) || /\/node_modules\/.*js$/.test(importer)) return undefined;
  return compiler?.project.resolve(specifier, importer);
}

export function compileWithRunner(file: string, format: ModuleFormat): string {
  const result = refuseOnError(() => compiler!.compile(file, format));
  if ('syntaxError' in result) {
    const error = new SyntaxError(result.syntaxError);
    error.stack = `${file}:${result.line}\n${error}`;
    throw error;
  }
  compiledFiles.set(file, result);
  if (realm.isHosted) return result.code;
  // With the map, a debugger shows the TypeScript source.
  const map = {
    ...JSON.parse(result.map),
    sources: [pathToFileURL(file).href],
    sourcesContent: [realFs.readFileSync(file, 'utf8')],
  };
  return `${result.code}\n//# sourceMappingURL=data:application/json;base64,${Buffer.from(JSON.stringify(map)).toString('base64')}`;
}

function refuseOnError<Result>(work: () => Result): Result {
  try {
    return work();
  } catch (error) {
    return refuse(`cannot be compiled for ${runner!.name}: ${(error as Error).message.split('\n')[0]}`, '');
  }
}

/** Does what Node.js does with a TypeScript file when there is no runner. */
export function stripTypes(file: string, text: string): string {
  if (!process.features.typescript) refuse(`runs ${basename(file)} on a Node.js that does not strip types`, '');
  return Module.stripTypeScriptTypes(text, { sourceUrl: file });
}

/** Node.js applies source maps only to the modules that it has loaded itself. */
export function installSourceMaps(): void {
  const format = Error.prepareStackTrace;
  Error.prepareStackTrace = (error, frames) => {
    if (compiledFiles.size === 0) return format(error, frames);
    const lines = frames.map((frame) => `\n    at ${frame}`).join('');
    return format(error, []) + mapStackTrace(lines, (file) => compiledFiles.get(file));
  };
}
