import { statSync } from 'node:fs';
import { userCommandsOf } from '../../../run/user-programs.js';
import type { Scenario } from '../../../scenario/scenario.js';
import { findSources } from '../../../support/user-code/source-files.js';
import { findProgramSources } from './digests.js';

/** Returns the name of a file that has been written, replaced or removed since the watch began, if there is one. */
export type FileWatch = () => string | undefined;

/**
 * Watches the files of the scenarios' programs and systems. It compares modification times, because a digest would miss
 * an edit that was undone after some seeds had run it, as with `git stash` and `git stash pop`.
 */
export function watchJobFiles(scenarios: readonly Scenario[]): FileWatch {
  const commands = new Map(scenarios.flatMap(userCommandsOf).map((command) => [command.join('\0'), command]));
  const systems = new Set(scenarios.flatMap(({ definition }) => definition.file ?? []));
  const files = [
    ...[...commands.values()].flatMap((command) => [...findProgramSources(command).sources]),
    ...[...systems].flatMap((file) => [...findSources(file)]),
  ].map(([name, path]) => ({ name, path, stamp: readStamp(path) }));
  return () => files.find(({ path, stamp }) => readStamp(path) !== stamp)?.name;
}

function readStamp(path: string): string | undefined {
  try {
    const { mtimeNs, size, ino } = statSync(path, { bigint: true });
    return `${mtimeNs} ${size} ${ino}`;
  } catch {
    return undefined;
  }
}
