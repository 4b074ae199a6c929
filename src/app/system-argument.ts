import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { SYSTEMS } from '../banks/registry.js';
import type { History } from '../history/history.js';
import { findSystem } from '../run/open-system.js';
import { isSystemPath } from '../scenario/system-file/load.js';
import type { System } from '../system/system.js';
import { UsageError, unknownValueError } from './usage-error.js';

/** Returns the system file that an argument names. A folder, such as a package, stands for its system.yaml. */
export function findSystemFileArgument(argument: string): string | undefined {
  if (Object.hasOwn(SYSTEMS, argument)) return undefined;
  const inFolder = join(argument, 'system.yaml');
  if (argument !== '' && existsSync(inFolder)) return inFolder;
  return isSystemPath(argument) ? argument : undefined;
}

/** Returns the system that a command-line argument names: a built-in one or a system file. Throws UsageError. */
export function resolveSystemArgument(nameOrPath: string): System {
  const system = findSystem(findSystemFileArgument(nameOrPath) ?? nameOrPath);
  if (system !== undefined) return system;
  const hint = ' For your own system, give the path of its file, such as ./my-system.yaml.';
  throw unknownValueError('system', nameOrPath, Object.keys(SYSTEMS), hint);
}

/** Loads the file given with `--system`, if there is one. Throws UsageError if the value is not such a file. */
export function resolveSystemFlag(path: string | undefined): System | undefined {
  if (path === undefined) return undefined;
  if (findSystemFileArgument(path) !== undefined) return resolveSystemArgument(path);
  throw new UsageError(`--system must be the path of a system file, such as ./my-system.yaml, but got "${path}".`);
}

/** Throws UsageError if the history is of another system. */
export function ensureSystemOfHistory({ name }: System, { header }: History): void {
  if (name !== header.system)
    throw new UsageError(`the history is of the system ${header.system}, but the given system is ${name}.`);
}
