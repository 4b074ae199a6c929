import type { Disk } from './disk.js';

/** An in-memory disk for tests and replays. It never loses data, and `sync` decides when each sync completes. */
export function createMemoryDisk(sync: (done: (error?: string) => void) => void): Disk {
  let bytes = new Uint8Array(0);
  return {
    contents: () => bytes.slice(),
    append(appended) {
      const grown = new Uint8Array(bytes.length + appended.length);
      grown.set(bytes);
      grown.set(appended, bytes.length);
      bytes = grown;
    },
    truncate(length) {
      bytes = bytes.slice(0, length);
    },
    replace(replacement) {
      bytes = replacement.slice();
    },
    sync,
  };
}
