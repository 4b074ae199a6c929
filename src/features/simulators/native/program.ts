import { spawnSync } from 'node:child_process';
import { basename, delimiter, dirname, join, resolve } from 'node:path';
import { NotSimulableError } from '../../../hosts/sim/not-simulable-error.js';
import type { SnapshotUse } from '../../../run/launcher.js';
import { locateExecutable, readFileStart } from '../../../support/processes/executable-check.js';
import { type GoRunCommand, parseGoRunCommand } from '../../../support/processes/go-command.js';
import { inheritForNode } from '../../../support/processes/inherited-variables.js';
import { forgetGoModule } from '../lockstep/wasi/go-modules.js';
import { findCachedFolder } from './cache.js';

/** What the native link starts for a command. Build tools and version managers have already run, outside the simulator. */
export interface NativeProgram {
  argv: string[];
  cwd: string;
  variables: Record<string, string>;
}

/** `find` reveals a file's status and contents. The others also reveal a folder's entries, or extended attributes. */
export type FileUse = 'find' | 'list' | 'attributes';

/** A member of a cluster, or its adapter. */
export interface NativeServer {
  /** These replace the machine's own, such as TZ. */
  variables?: Record<string, string>;
  /** Further files that the program can read, by path. */
  files?: Record<string, string>;
  /** Files under /run. Unlike `files`, they may be binary, and calls other than `open` find them too. */
  blobs?: Record<string, Buffer | string>;
  /** For each end of a path, the file that is opened instead. */
  redirects?: Record<string, string>;
  /** The paths of files under /run whose contents go to `onOutput`. */
  outputs?: readonly string[];
  /** The bytes are empty when the program opens the file. */
  onOutput?(index: number, bytes: Buffer): void;
  /** By default, stdout is a part of the log. */
  onStdout?(bytes: Buffer): void;
  /** If set, stdin, stdout and stderr are a terminal. This receives its output, as the log does, and a delivery is typed. */
  onTerminalOutput?: ((bytes: Buffer) => void) | undefined;
  /** Receives the path of each program and library that is loaded. */
  onCode?(path: string): void;
  /** Receives each name outside the data folder that a call visits, even a missing one. Only its last part may be a symbolic link. */
  onLookup?(path: string, use: FileUse): void;
  canStall?: boolean;
  /** How late its timers may expire, in ns. By default they are exact. */
  timerSlack?: number;
  /** Whether its start-up is the same in many runs. See startup.ts. */
  sharesStartup?: boolean;
  /** Lets such a start-up be restored. */
  snapshots?: SnapshotUse | undefined;
  /** The same for servers that run the same code. */
  programId?: string;
  /** Whether its processes also have the stalls of brief-stalls.ts. */
  stallsBriefly?: boolean;
}

/** Worker processes inherit this variable, so they build nothing. */
const PROGRAMS_VARIABLE = 'TOUCHSTONE_NATIVE_PROGRAMS';
const BUILD_TIMEOUT_MS = 20 * 60_000;
const SHIM = /^(.*\/\.?(pyenv|rbenv|nodenv|jenv|plenv|asdf|mise))\/shims\/([^/]+)$/;

/** Like `prepareNativeProgram`, but returns the latest result if there is one. */
export function findNativeProgram(command: readonly string[]): NativeProgram {
  return readPrograms()[keyOf(command)] ?? prepareNativeProgram(command);
}

/** Builds the program of `go run` or `cargo run` from its current sources, or locates another. Throws NotSimulableError. */
export function prepareNativeProgram(command: readonly string[], inheritEnv?: readonly string[]): NativeProgram {
  const go = parseGoRunCommand(command);
  if (go) forgetGoModule(command);
  const program = go
    ? buildWithGo(command, go, inheritEnv)
    : isCargoRun(command)
      ? buildWithCargo(command, inheritEnv)
      : locateProgram(command);
  process.env[PROGRAMS_VARIABLE] = JSON.stringify({ ...readPrograms(), [keyOf(command)]: program });
  return program;
}

function isCargoRun([program, ...args]: readonly string[]): boolean {
  return basename(program!) === 'cargo' && args.find((word) => !/^[-+]/.test(word)) === 'run';
}

function buildWithGo(command: readonly string[], go: GoRunCommand, inheritEnv?: readonly string[]): NativeProgram {
  const { variables, flags, targets, args } = go;
  const cwd = resolve(go.directory);
  // A program can read its own path, so that must be the same in every run.
  const executable = join(
    findCachedFolder('go', [cwd, variables, flags, targets], () => {}),
    'main',
  );
  runBuild(
    command,
    {
      argv: [go.go, 'build', '-buildvcs=false', '-o', executable, ...flags, ...targets],
      cwd,
      variables,
    },
    inheritEnv,
  );
  return { argv: [executable, ...args], cwd, variables };
}

function buildWithCargo(command: readonly string[], inheritEnv?: readonly string[]): NativeProgram {
  const end = command.includes('--') ? command.indexOf('--') : command.length;
  const argv = [
    ...command.slice(0, end).with(command.indexOf('run'), 'build'),
    '--message-format=json-render-diagnostics',
  ];
  const place = { cwd: process.cwd(), variables: {} };
  const executables = runBuild(command, { argv, ...place }, inheritEnv)
    .split('\n')
    .flatMap((line): string | [] => (line.startsWith('{"reason"') ? (JSON.parse(line).executable ?? []) : []));
  if (executables.length !== 1)
    throw new NotSimulableError(
      `"${command.join(' ')}" builds ${executables.length} programs. Choose one with --bin NAME.`,
    );
  return { argv: [executables[0]!, ...command.slice(end + 1)], ...place };
}

/** Returns the build's standard output. */
function runBuild(
  command: readonly string[],
  { argv, cwd, variables }: NativeProgram,
  inheritEnv?: readonly string[],
): string {
  const { status, stdout, stderr, error } = spawnSync(argv[0]!, argv.slice(1), {
    cwd,
    env: { ...inheritForNode(inheritEnv), ...variables },
    encoding: 'utf8',
    maxBuffer: Infinity,
    timeout: BUILD_TIMEOUT_MS,
  });
  if (status === 0) return stdout;
  const output = (error?.message ?? stderr).trimEnd().replaceAll('\t', '    ').split('\n').slice(-20);
  throw new NotSimulableError([`"${command.join(' ')}" does not compile:`, ...output].join('\n'), false);
}

function locateProgram([program, ...args]: readonly string[]): NativeProgram {
  const path = locateExecutable(program!) ?? program!;
  const target = resolveShim(path);
  const [, interpreter] = /^#! ?\S*\/env +(?:-S +)?(\S+)/.exec(readFileStart(path)) ?? [];
  const managed = target ?? (interpreter && resolveShim(locateExecutable(interpreter) ?? ''));
  // A version manager does the same before it starts the program.
  const variables: NativeProgram['variables'] = managed
    ? { PATH: `${dirname(managed)}${delimiter}${process.env.PATH}` }
    : {};
  return { argv: [target ?? path, ...args], cwd: process.cwd(), variables };
}

/** Returns the program behind a version manager's shim, which would start dozens of processes in every incarnation. */
export function resolveShim(path: string): string | undefined {
  const [, root, name, program] = SHIM.exec(path) ?? [];
  const manager = root && (locateExecutable(join(root, 'bin', name!)) ?? locateExecutable(name!));
  if (!manager) return undefined;
  const env = { ...inheritForNode(), [`${name!.toUpperCase()}_ROOT`]: root };
  const { status, stdout } = spawnSync(manager, ['which', program!], { env, encoding: 'utf8' });
  return status === 0 ? locateExecutable(stdout.trim()) : undefined;
}

function readPrograms(): Record<string, NativeProgram> {
  return JSON.parse(process.env[PROGRAMS_VARIABLE] ?? '{}');
}

function keyOf(command: readonly string[]): string {
  return JSON.stringify([process.cwd(), command]);
}
