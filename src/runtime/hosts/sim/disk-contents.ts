/** A change to a file's contents that a crash may still undo. */
export type UnsyncedWrite =
  /** `was` is the length of the file before the write. */
  | { kind: 'write'; at: number; bytes: Uint8Array; was: number }
  | { kind: 'truncate'; length: number; was: number }
  | { kind: 'replace'; bytes: Uint8Array };

/** The contents of a simulated file: what the page cache holds, what the disk holds, and the writes in between. */
export interface DiskContents {
  length(): number;
  copy(): Uint8Array;
  /** Writes at an offset. A gap after the end of the file is filled with zeros. */
  write(at: number, bytes: Uint8Array): void;
  /** Shortens the file, or extends it with zeros. */
  truncate(length: number): void;
  replace(bytes: Uint8Array): void;
  /** Writes that are not durable yet, oldest first. */
  readonly unsynced: readonly UnsyncedWrite[];
  /** Makes the first `count` unsynced writes durable. */
  markSynced(count: number): void;
  /**
   * Handles a failed sync of the first `count` unsynced writes, and returns the number of bytes lost. As on Linux, their
   * pages are marked clean: no later sync writes them, and only a crash reveals the loss. Truncations and replacements
   * survive, because they are in the file system's journal.
   */
  markSyncFailed(count: number): number;
  /**
   * Undoes the unsynced writes except the first `whole` writes and `part` bytes of the next. Returns the bytes lost.
   */
  rollBack(whole: number, part: number): number;
  /** Flips the bit at the given offset from the start of the file. */
  flip(bit: number): void;
}

/** A disk overwrites a sector of this many bytes atomically. */
export const SECTOR_SIZE = 512;

/**
 * Lists the sizes of the parts that a crash may leave of a write, as a count and a lookup. Overwritten data tears only
 * between sectors. Appended data tears anywhere, because the file's new length is stored separately from it.
 */
export function tearPointsOf(write: UnsyncedWrite | undefined): { count: number; nth(index: number): number } {
  if (write?.kind !== 'write') return { count: 0, nth: () => 0 };
  const overwritten = Math.min(Math.max(write.was - write.at, 1), write.bytes.length);
  const firstBoundary = SECTOR_SIZE - (write.at % SECTOR_SIZE);
  const boundaries = Math.max(0, Math.ceil((overwritten - firstBoundary) / SECTOR_SIZE));
  return {
    count: boundaries + write.bytes.length - overwritten,
    nth: (index) => (index < boundaries ? firstBoundary + index * SECTOR_SIZE : overwritten + index - boundaries),
  };
}

export function createDiskContents(): DiskContents {
  const unsynced: UnsyncedWrite[] = [];
  const [cached, stored] = [createImage(), createImage()];

  function change(write: UnsyncedWrite): void {
    cached.apply(write);
    unsynced.push(write);
  }

  return {
    unsynced,
    length: () => cached.bytes().length,
    copy: () => cached.bytes().slice(),
    write: (at, bytes) => change({ kind: 'write', at, bytes: new Uint8Array(bytes), was: cached.bytes().length }),
    truncate: (length) => change({ kind: 'truncate', length, was: cached.bytes().length }),
    replace: (bytes) => change({ kind: 'replace', bytes: new Uint8Array(bytes) }),
    markSynced(count) {
      for (const write of unsynced.splice(0, count)) stored.apply(write);
    },
    markSyncFailed(count) {
      const failed = unsynced.splice(0, count);
      for (const write of failed) if (write.kind !== 'write') stored.apply(write);
      return countBytes(failed);
    },
    rollBack(whole, part) {
      for (const write of unsynced.splice(0, whole)) stored.apply(write);
      const lost = unsynced.splice(0);
      if (part > 0 && lost[0]?.kind === 'write') stored.apply({ ...lost[0], bytes: lost[0].bytes.subarray(0, part) });
      cached.apply({ kind: 'replace', bytes: stored.bytes() });
      return countBytes(lost) - part;
    },
    flip(bit) {
      for (const image of [cached, stored]) image.bytes()[bit >> 3]! ^= 1 << (bit & 7);
    },
  };
}

function countBytes(writes: readonly UnsyncedWrite[]): number {
  return writes.reduce((sum, write) => sum + (write.kind === 'write' ? write.bytes.length : 0), 0);
}

/** One copy of a file, in a buffer that grows as needed. */
function createImage() {
  let buffer = new Uint8Array(0);
  let length = 0;

  function resize(to: number): void {
    if (to > buffer.length) {
      const larger = new Uint8Array(Math.max(buffer.length * 2, to));
      larger.set(buffer.subarray(0, length));
      buffer = larger;
    } else buffer.fill(0, length, to);
    length = to;
  }

  return {
    bytes: () => buffer.subarray(0, length),
    apply(write: UnsyncedWrite): void {
      if (write.kind === 'truncate') {
        // After a failed sync the stored copy may be the shorter one, and shortening the file must not extend it.
        resize(write.length > write.was ? write.length : Math.min(length, write.length));
      } else if (write.kind === 'replace') {
        resize(write.bytes.length);
        buffer.set(write.bytes);
      } else {
        resize(Math.max(length, write.at + write.bytes.length));
        buffer.set(write.bytes, write.at);
      }
    },
  };
}
