import { openSync, unlinkSync } from 'node:fs';

/** Creates a file and removes its name, so that it disappears when it is closed, even if the process is killed. */
export function openUnnamedFile(path: string): number {
  const file = openSync(path, 'ax+', 0o600);
  unlinkSync(path);
  return file;
}
