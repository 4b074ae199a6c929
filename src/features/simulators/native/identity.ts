import { createHash } from 'node:crypto';
import { existsSync, readFileSync, statSync } from 'node:fs';
import { cpus } from 'node:os';
import { delimiter, resolve } from 'node:path';
import type { Header } from '../../../history/header.js';
import { readFileStart } from '../../../support/processes/executable-check.js';
import { identifyFile } from './code/code-sites.js';
import { findNativeProgram, type NativeProgram } from './program.js';

const CODE_EXTENSION = /\.(jar|java|dll|py[cz]?|rb|[cm]?[jt]s|sh|pl|php|lua|exs|clj|jl)$/;
const CODE_SIGNATURES = ['#!', '\x7fELF'];

const digests = new Map<string, string>();
let cpu: string | undefined;

/** Returns what a native run of these commands depends on, besides its seed. */
export function identifyNativeRun(commands: readonly (readonly string[])[]): NonNullable<Header['native']> {
  cpu ??= cpus()[0]?.model.trim() ?? 'unknown';
  const paths = new Set(commands.map(findNativeProgram).flatMap(listProgramFiles));
  return { cpu, executables: [...paths].flatMap((path) => digestExecutable(path) ?? []) };
}

/** Returns the executable, and the code among its arguments and class paths. Any other file may hold a secret. */
function listProgramFiles({ argv: [executable, ...args], cwd }: NativeProgram): string[] {
  const paths = args.flatMap((word) => word.split(delimiter)).map((path) => resolve(cwd, path));
  return [executable!, ...paths.filter(holdsCode)];
}

export function holdsCode(path: string): boolean {
  if (!existsSync(path) || !statSync(path).isFile()) return false;
  return CODE_EXTENSION.test(path) || CODE_SIGNATURES.some((signature) => readFileStart(path).startsWith(signature));
}

/** Returns undefined for a file that cannot be read. Starting it gives the better message. */
export function digestExecutable(path: string): string | undefined {
  try {
    const identity = identifyFile(path, statSync(path));
    if (!digests.has(identity)) digests.set(identity, createHash('sha256').update(readFileSync(path)).digest('hex'));
    return digests.get(identity);
  } catch {
    return undefined;
  }
}
