import { existsSync, readdirSync, statSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { UsageError } from '../../../app/usage-error.js';
import type { Starter } from '../../../cli/starters/starter.js';
import { escapeTerminal } from '../../../report/escape.js';
import { readSourceFile } from '../../../scenario/source-file.js';
import { PACKAGE_ROOT } from '../../../support/package-root.js';
import { convertCompose } from './convert.js';
import type { Repository } from './repository.js';

/** Throws UsageError for an invalid Compose file, or if `folder` already has a system file. */
export function createComposeStarter(files: string[], folder: string): Starter {
  const target = join(folder, 'system.yaml');
  if (existsSync(target)) throw new UsageError(`${target} exists already. Remove it, or name another folder.`);
  const { text, preparations } = convertCompose(
    { folder: resolve(folder), kindOf, read, list },
    files.map((file) => resolve(file)),
    process.env.COMPOSE_PROFILES,
  );
  return {
    files: { 'system.yaml': text },
    listSteps: (invocation) => [
      ...preparations.map((command) => escapeTerminal(command)),
      `${invocation} conform system.yaml --sim --dry-run`,
      `${invocation} conform system.yaml --sim --fail-fast`,
    ],
    notes: [
      'Before the dry run, do what each UNFINISHED line of system.yaml says, and delete it.',
      `The guide is ${join(PACKAGE_ROOT, 'docs/services.md')}`,
    ],
  };
}

function kindOf(path: string): ReturnType<Repository['kindOf']> {
  if (!existsSync(path)) return undefined;
  return statSync(path).isFile() ? 'file' : 'folder';
}

function read(path: string): string | undefined {
  try {
    return kindOf(path) === 'file' ? readSourceFile(path, 'text') : undefined;
  } catch {
    return undefined;
  }
}

function list(path: string): string[] {
  try {
    return readdirSync(path);
  } catch {
    return [];
  }
}
