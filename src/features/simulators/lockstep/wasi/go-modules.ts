import { spawnSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import type { Transport } from '../../../../hosts/node-api/transport.js';
import { NotSimulableError } from '../../../../hosts/sim/not-simulable-error.js';
import { PACKAGE_ROOT } from '../../../../support/package-root.js';
import { type GoRunCommand, parseGoRunCommand } from '../../../../support/processes/go-command.js';
import { inheritForNode } from '../../../../support/processes/inherited-variables.js';
import { createScratchFolder } from '../data-folder.js';
import { refuseInLanguageLink } from '../refusal.js';

/** The argument of links/wasi/go/builder.ts. */
export interface GoBuildRequest {
  command: GoRunCommand;
  transport: Transport;
  /** Where the module is written. */
  folder: string;
}

/** A Go program that has been compiled for the simulator. */
export interface GoModule {
  kind: 'module';
  /** The file is the same on every machine, given the same sources and release of Go. */
  path: string;
  /** Such as `go1.26.8`. */
  version: string;
}

export type GoBuildResult =
  | GoModule
  // The program has its own link, and runs natively.
  | { kind: 'linked' }
  // The program is to use NATS, but has no link.
  | { kind: 'unlinked' }
  | { kind: 'failed'; why: string; failsNatively: boolean };

const BUILDER = join(PACKAGE_ROOT, 'dist', 'links', 'wasi', 'go', 'builder.mjs');
const BUILD_TIMEOUT_MINUTES = 20;

/** The builds are kept in a variable, which worker processes inherit. They then use the same modules, without building. */
const BUILDS_VARIABLE = 'TOUCHSTONE_GO_BUILDS';

type Builds = Record<string, GoModule | { kind: 'linked' }>;

let moduleFolder: string | undefined;

/** Returns the module that was last built for a command, without building one. */
export function latestGoModule(command: readonly string[]): GoModule | undefined {
  const build = parseGoRunCommand(command) && readBuilds()[keyOf(command)];
  return build?.kind === 'module' ? build : undefined;
}

/** Like `rebuildGoModule`, but returns the latest build if there is one. */
export function findGoModule(command: readonly string[], transport: Transport): GoModule | undefined {
  if (parseGoRunCommand(command) === undefined) return undefined;
  const build = readBuilds()[keyOf(command)];
  if (build?.kind === 'linked') return undefined;
  return build && transport === 'stdio' && existsSync(build.path) ? build : rebuildGoModule(command, transport);
}

/**
 * Builds the module of a `go run` command from its current sources. Returns undefined for other commands, and for a program
 * with its own link. Throws NotSimulableError.
 */
export function rebuildGoModule(
  command: readonly string[],
  transport: Transport,
  inheritEnv?: readonly string[],
): GoModule | undefined {
  const parsed = parseGoRunCommand(command);
  if (parsed === undefined) return undefined;
  moduleFolder ??= createScratchFolder();
  const result = runBuilder({ command: parsed, transport, folder: moduleFolder }, inheritForNode(inheritEnv));
  if (result.kind === 'unlinked') throw refuseNats(command);
  if (result.kind === 'failed') {
    // The terminal would show a tab as an escape.
    const [why, ...details] = result.why.replaceAll('\t', '    ').split('\n');
    if (!result.failsNatively) throw refuseInLanguageLink({ command, transport }, why!, ...details);
    throw new NotSimulableError([`"${command.join(' ')}" does not compile:`, ...details].join('\n'));
  }
  process.env[BUILDS_VARIABLE] = JSON.stringify({ ...readBuilds(), [keyOf(command)]: result });
  return result.kind === 'module' ? result : undefined;
}

/** Makes `latestGoModule` return nothing for a command that no longer runs as a module. */
export function forgetGoModule(command: readonly string[]): void {
  process.env[BUILDS_VARIABLE] = JSON.stringify({ ...readBuilds(), [keyOf(command)]: undefined });
}

export function refuseNats(command: readonly string[]): NotSimulableError {
  return refuseInLanguageLink(
    { command, transport: 'nats' },
    'a Go program or a WebAssembly module runs unchanged only on stdin and stdout in the portable simulator',
    'If it uses those, pass --transport stdio, or set "transport: stdio" beside its command. A Go program on NATS needs the link in links/go, or the native simulator.',
  );
}

function runBuilder(request: GoBuildRequest, env: Record<string, string>): GoBuildResult {
  const { status, signal, stdout, stderr, error } = spawnSync(process.execPath, [BUILDER, JSON.stringify(request)], {
    env,
    encoding: 'utf8',
    maxBuffer: Infinity,
    timeout: BUILD_TIMEOUT_MINUTES * 60_000,
  });
  if ((error as NodeJS.ErrnoException | undefined)?.code === 'ETIMEDOUT')
    return {
      kind: 'failed',
      why: `its build did not finish within ${BUILD_TIMEOUT_MINUTES} minutes`,
      failsNatively: false,
    };
  if (status === 0) return JSON.parse(stdout);
  return { kind: 'failed', why: `its build ended with ${signal ?? `code ${status}`}\n${stderr}`, failsNatively: false };
}

function readBuilds(): Builds {
  return JSON.parse(process.env[BUILDS_VARIABLE] ?? '{}');
}

/** Commands that differ only in the program's arguments share a build. */
function keyOf(command: readonly string[]): string {
  return JSON.stringify([process.cwd(), { ...parseGoRunCommand(command), args: [] }]);
}
