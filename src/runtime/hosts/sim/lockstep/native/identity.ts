import { createHash } from 'node:crypto';
import { readFileSync, statSync } from 'node:fs';
import { cpus } from 'node:os';
import type { Header } from '../../../../../history/header.js';
import { identifyFile } from './code/code-sites.js';
import { findNativeProgram } from './program.js';

const digests = new Map<string, string>();
let cpu: string | undefined;

/** Returns what a native run of these commands depends on, besides its seed. */
export function identifyNativeRun(commands: readonly (readonly string[])[]): Header['native'] {
  cpu ??= cpus()[0]?.model.trim() ?? 'unknown';
  const paths = new Set(commands.map((command) => findNativeProgram(command).argv[0]!));
  return { cpu, executables: [...paths].flatMap((path) => digestExecutable(path) ?? []) };
}

/** Returns undefined for a file that cannot be read. Starting it gives the better message. */
function digestExecutable(path: string): string | undefined {
  try {
    const identity = identifyFile(path, statSync(path));
    if (!digests.has(identity)) digests.set(identity, createHash('sha256').update(readFileSync(path)).digest('hex'));
    return digests.get(identity);
  } catch {
    return undefined;
  }
}
