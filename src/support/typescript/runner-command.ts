import { existsSync, realpathSync } from 'node:fs';
import { basename, dirname, join, resolve } from 'node:path';
import { findUpward } from '../package-root.js';

/**
 * tsx and ts-node start child processes and hook into Node.js's module loader, so the simulator cannot run them. It reads their
 * command line instead, starts the script with plain Node.js, and has the link compile it with the runner's compiler.
 */

export interface TypeScriptRunner {
  name: 'tsx' | 'ts-node';
  /** The runner's package, from which its compiler is resolved. */
  folder: string;
  tsconfig?: string | undefined;
  /** JSON that overrides the options in `tsconfig`. */
  compilerOptions?: string | undefined;
}

export interface RunnerCommand {
  runner: TypeScriptRunner;
  /** The command without the runner: Node.js, its remaining flags, and the script with its arguments. */
  node: string;
  nodeFlags: string[];
  args: string[];
}

/** Passes a TypeScriptRunner to the link, as JSON. */
export const RUNNER_VARIABLE = 'TOUCHSTONE_SIM_TYPESCRIPT';

export const RUNNER_PACKAGE = /^.*\/node_modules\/(?:tsx|ts-node)(?=\/)/;
const RUNNER_MODULE = /^(tsx|ts-node)(?=\/|$)/;
/** The link does the work of these modules itself. */
export const REPLACED_MODULE = /^(tsconfig-paths|source-map-support)\/register/;

const PRELOAD_FLAG = /^(-r|--(require|import|loader|experimental-loader))$/;
const TSCONFIG_FLAG = /^(-P|--tsconfig|--project)$/;
const OPTIONS_FLAG = /^(-O|--compiler-?options)$/i;
const NODE_FLAG_WITH_VALUE = /^--(conditions|env-file|disable-warning)$/;
/** These do not change what a program does. */
const IGNORED_FLAG =
  /^(-T|--(transpile-?only|type-?check|log-?error|files|esm|swc|pretty|no-cache|no-warnings|enable-source-maps))$/i;

type Flag = [name: string, value?: string];

/**
 * Returns undefined unless the command runs a script through an installed tsx or ts-node, with flags that are understood.
 * `locate` searches PATH.
 */
export function parseRunnerCommand(
  [program = '', ...words]: readonly string[],
  locate: (program: string) => string | undefined = () => undefined,
): RunnerCommand | undefined {
  const { flags, args } = splitFlags(words);
  const [first = '', ...rest] = args;
  if (basename(program) === 'npx') {
    const isPlain = flags.every(([name]) => /^(-y|--yes|--no|--no-install)$/.test(name));
    return isPlain ? parseExecutable('node', findUpward(`node_modules/.bin/${first}`), rest) : undefined;
  }
  if (!/^node(js)?$/.test(basename(program)))
    return /^(tsx|ts-node)/.test(basename(program)) ? parseExecutable('node', locate(program), words) : undefined;
  const name = flags.map(runnerLoadedBy).find(Boolean);
  if (name === undefined) return parseExecutable(program, first, [...flags.flatMap(formatFlag), ...rest]);
  const folder = findUpward(`node_modules/${name}`);
  return folder === undefined ? undefined : describeCommand(program, realpathSync(folder), words, '.');
}

function parseExecutable(node: string, file: string | undefined, words: string[]): RunnerCommand | undefined {
  if (file === undefined || !existsSync(file)) return undefined;
  // pnpm puts shell scripts into .bin, where npm puts symbolic links.
  const candidates = [file, join(file, '../..', basename(file), 'package.json')].filter(existsSync);
  const folder = candidates.map((path) => RUNNER_PACKAGE.exec(realpathSync(path))?.[0]).find(Boolean);
  const [script] = splitFlags(words).args;
  if (folder === undefined || script === undefined || script === 'watch') return undefined;
  return describeCommand(node, folder, words, basename(folder) === 'ts-node' ? dirname(script) : '.');
}

/** `project` is the folder in which the runner starts to look for tsconfig.json. */
function describeCommand(node: string, folder: string, words: string[], project: string): RunnerCommand | undefined {
  const name = basename(folder) === 'tsx' ? 'tsx' : 'ts-node';
  const { flags, args } = splitFlags(words);
  let tsconfig = process.env[name === 'tsx' ? 'TSX_TSCONFIG_PATH' : 'TS_NODE_PROJECT'];
  let compilerOptions = name === 'ts-node' ? process.env.TS_NODE_COMPILER_OPTIONS : undefined;
  const nodeFlags: string[] = [];
  for (const flag of flags) {
    const [key, value = ''] = flag;
    if (IGNORED_FLAG.test(key) || runnerLoadedBy(flag) || REPLACED_MODULE.test(value)) continue;
    if (TSCONFIG_FLAG.test(key)) tsconfig = value;
    else if (OPTIONS_FLAG.test(key)) compilerOptions = value;
    else if (key === '--env-file' || process.allowedNodeEnvironmentFlags.has(key)) nodeFlags.push(...formatFlag(flag));
    else return undefined;
  }
  tsconfig = tsconfig ? resolve(tsconfig) : findUpward('tsconfig.json', project);
  return args.length === 0 ? undefined : { runner: { name, folder, tsconfig, compilerOptions }, node, nodeFlags, args };
}

function runnerLoadedBy([name, value = '']: Flag): string | undefined {
  return PRELOAD_FLAG.test(name) ? RUNNER_MODULE.exec(value)?.[0] : undefined;
}

/** Separates the leading flags from the other words. */
function splitFlags(words: readonly string[]): { flags: Flag[]; args: string[] } {
  const flags: Flag[] = [];
  const args = [...words];
  while (args[0]?.startsWith('-')) {
    const [name, attached] = args.shift()!.split(/=(.*)/s);
    if (name === '--') break;
    const hasValue = [PRELOAD_FLAG, TSCONFIG_FLAG, OPTIONS_FLAG, NODE_FLAG_WITH_VALUE].some((flag) => flag.test(name));
    flags.push([name, attached ?? (hasValue ? args.shift() : undefined)]);
  }
  return { flags, args };
}

function formatFlag([name, value]: Flag): string[] {
  if (value === undefined) return [name];
  return name.startsWith('--') ? [`${name}=${value}`] : [name, value];
}
