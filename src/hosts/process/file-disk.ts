import {
  closeSync,
  fdatasync,
  fsyncSync,
  ftruncateSync,
  openSync,
  readFileSync,
  renameSync,
  writeFileSync,
  writeSync,
} from 'node:fs';
import { join } from 'node:path';
import type { Disk } from '../../node-api/disk.js';

/**
 * A node's disk on a real machine: a file in its private folder, opened when it is first used. A crash is a SIGKILL,
 * which loses nothing that was written: the machine itself goes on. Only a simulated disk shows that a sync is missing.
 */
export function createFileDisk(folder: string, runCallback: (action: () => void) => void): Disk & { close(): void } {
  const path = join(folder, 'disk');
  let file: number | undefined;
  let waiting: ((error?: string) => void)[] = [];
  let syncing = false;
  /** Files that were replaced while a sync of them was on its way. */
  const replaced: number[] = [];

  const open = (): number => (file ??= openSync(path, 'a+'));

  function startSync(): void {
    const batch = waiting;
    waiting = [];
    syncing = true;
    fdatasync(open(), (error) => {
      syncing = false;
      for (const old of replaced.splice(0)) closeSync(old);
      if (waiting.length > 0) startSync();
      for (const done of batch) runCallback(() => done(error?.message));
    });
  }

  return {
    contents() {
      open();
      return readFileSync(path);
    },
    append(bytes) {
      for (let written = 0; written < bytes.length; ) written += writeSync(open(), bytes, written);
    },
    truncate: (length) => ftruncateSync(open(), length),
    replace(bytes) {
      // Its bytes are safe before it bears the name, and the name is safe before anybody relies on it.
      const next = `${path}.next`;
      writeFileSync(next, bytes);
      syncNow(next);
      renameSync(next, path);
      syncNow(folder);
      if (file !== undefined) replaced.push(file);
      if (!syncing) for (const old of replaced.splice(0)) closeSync(old);
      file = undefined;
    },
    sync(done) {
      waiting.push(done);
      if (!syncing) startSync();
    },
    close() {
      if (file !== undefined) closeSync(file);
    },
  };
}

function syncNow(path: string): void {
  const file = openSync(path, 'r');
  fsyncSync(file);
  closeSync(file);
}
