import {
  DISK_PAGE_BYTES,
  type DiskImage,
  type FileExtent,
  flipImageBit,
  listExtents,
  resizeImage,
  writeImage,
} from './disk-image.js';

/** A change to a file's contents that a crash may still undo. */
export type UnsyncedWrite =
  /** `was` is the length of the file before the write. */
  | { kind: 'write'; at: number; bytes: Uint8Array; was: number }
  | { kind: 'truncate'; length: number; was: number }
  | { kind: 'replace'; bytes: Uint8Array };

/** The contents of a simulated file: what the page cache holds, what the disk holds, and the writes in between. */
export interface DiskContents {
  length(): number;
  /** The space that the file takes, without its holes. */
  storedBytes(): number;
  copy(): Uint8Array;
  /** Returns the data in order, as views that are valid until the next change. The rest of the file is zeros. */
  extents(): FileExtent[];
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
   * survive, because they are in the file system's journal. With `writesWholePages`, a later write to one of those pages
   * makes all of it durable again, as Linux does.
   */
  markSyncFailed(count: number, writesWholePages?: boolean): number;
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
  const cached: DiskImage = { length: 0, pages: new Map() };
  const stored: DiskImage = { length: 0, pages: new Map() };
  /** What failed syncs have left only in the cache, split at the ends of pages. */
  let stranded: DataWrite[] = [];

  function store(write: UnsyncedWrite): void {
    if (stranded.length > 0 && write.kind === 'write') {
      const pages = new Set(splitAtPages(write).map(pageOf));
      for (const part of stranded) if (pages.has(pageOf(part))) applyWrite(stored, cached, part);
      stranded = stranded.filter((part) => !pages.has(pageOf(part)));
    } else if (write.kind === 'truncate') {
      const cut = (part: DataWrite) => ({ ...part, bytes: part.bytes.subarray(0, write.length - part.at) });
      stranded = stranded.filter(({ at }) => at < write.length).map(cut);
    }
    applyWrite(stored, cached, write);
  }

  function change(write: UnsyncedWrite): void {
    applyWrite(cached, stored, write);
    unsynced.push(write);
  }

  return {
    unsynced,
    length: () => cached.length,
    storedBytes: () => cached.pages.size * DISK_PAGE_BYTES,
    copy() {
      const whole = new Uint8Array(cached.length);
      for (const { at, bytes } of listExtents(cached)) whole.set(bytes, at);
      return whole;
    },
    extents: () => listExtents(cached),
    write: (at, bytes) => change({ kind: 'write', at, bytes: new Uint8Array(bytes), was: cached.length }),
    truncate: (length) => change({ kind: 'truncate', length, was: cached.length }),
    replace: (bytes) => change({ kind: 'replace', bytes: new Uint8Array(bytes) }),
    markSynced(count) {
      for (const write of unsynced.splice(0, count)) store(write);
    },
    markSyncFailed(count, writesWholePages) {
      const failed = unsynced.splice(0, count);
      for (const write of failed) {
        if (write.kind !== 'write') store(write);
        else if (writesWholePages) stranded = stranded.concat(splitAtPages(write));
      }
      return countBytes(failed);
    },
    rollBack(whole, part) {
      for (const write of unsynced.splice(0, whole)) store(write);
      const lost = unsynced.splice(0);
      if (part > 0 && lost[0]?.kind === 'write') store({ ...lost[0], bytes: lost[0].bytes.subarray(0, part) });
      stranded = [];
      Object.assign(cached, { length: stored.length, pages: new Map(stored.pages) });
      return countBytes(lost) - part;
    },
    flip(bit) {
      flipImageBit(cached, stored, bit);
      flipImageBit(stored, cached, bit);
    },
  };
}

type DataWrite = Extract<UnsyncedWrite, { kind: 'write' }>;

const pageOf = ({ at }: DataWrite) => Math.floor(at / DISK_PAGE_BYTES);

function splitAtPages(write: DataWrite): DataWrite[] {
  const parts: DataWrite[] = [];
  for (let done = 0; done < write.bytes.length; done += parts.at(-1)!.bytes.length) {
    const at = write.at + done;
    parts.push({ ...write, at, bytes: write.bytes.subarray(done, done + DISK_PAGE_BYTES - (at % DISK_PAGE_BYTES)) });
  }
  return parts;
}

function countBytes(writes: readonly UnsyncedWrite[]): number {
  return writes.reduce((sum, write) => sum + (write.kind === 'write' ? write.bytes.length : 0), 0);
}

function applyWrite(image: DiskImage, twin: DiskImage, write: UnsyncedWrite): void {
  if (write.kind === 'truncate') {
    // After a failed sync the stored copy may be the shorter one, and shortening the file must not extend it.
    resizeImage(image, twin, write.length > write.was ? write.length : Math.min(image.length, write.length));
  } else if (write.kind === 'replace') {
    resizeImage(image, twin, write.bytes.length);
    writeImage(image, twin, 0, write.bytes);
  } else writeImage(image, twin, write.at, write.bytes);
}
