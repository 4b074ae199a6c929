import { closeSync, existsSync, openSync, readSync, realpathSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { searchPathFolders } from '../../../../support/processes/executable-check.js';
import { findTypeScriptLaunch } from '../typescript-launch.js';

/** Returns `process.argv` as the command would see it, if it runs a script on this very Node.js without any flags. */
export function nodeArgvOf(command: readonly string[]): string[] | undefined {
  const [program = '', ...args] = findTypeScriptLaunch(command)?.command ?? command;
  try {
    const file = findExecutable(program);
    if (isThisNode(file)) {
      const [script, ...rest] = args;
      return script === undefined || script.startsWith('-') ? undefined : [process.execPath, resolve(script), ...rest];
    }
    const [, viaEnv, direct] = /^#! ?(?:\/usr\/bin\/env (\w+)|(\S+)) *\n/.exec(readStart(file)) ?? [];
    return isThisNode(findExecutable(viaEnv ?? direct ?? '')) ? [process.execPath, file, ...args] : undefined;
  } catch {
    // Starting the program reports the problem.
    return undefined;
  }
}

function findExecutable(name: string): string {
  const folders = name.includes('/') ? [] : searchPathFolders(process.env);
  return resolve(folders.map((folder) => join(folder, name)).find(existsSync) ?? name);
}

function isThisNode(file: string): boolean {
  return realpathSync(file) === realpathSync(process.execPath);
}

function readStart(file: string): string {
  const descriptor = openSync(file, 'r');
  const bytes = Buffer.alloc(256);
  try {
    return bytes.toString('latin1', 0, readSync(descriptor, bytes));
  } finally {
    closeSync(descriptor);
  }
}
