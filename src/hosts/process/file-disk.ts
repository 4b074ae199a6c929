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
import type { Disk } from '../node-api/disk.js';

/**
 * A node's disk, backed by a file in its data folder that is opened on first use. A crash here is only a SIGKILL: the
 * machine keeps running, so no write is lost. Only the simulated disk can expose a missing sync.
 */
export function createFileDisk(folder: string, runCallback: (action: () => void) => void): Disk & { close(): void } {
  const path = join(folder, 'disk');
  let file: number | undefined;
  let waiting: ((error?: string) => void)[] = [];
  let syncing = false;
  /** Descriptors of files that were replaced during a sync. They are closed when the sync completes. */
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
      for (let written = 0; written < bytes.length;) written += writeSync(open(), bytes, written);
    },
    truncate: (length) => ftruncateSync(open(), length),
    replace(bytes) {
      // Sync the data before the rename, and sync the folder before the caller relies on the rename.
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
