import { createHash } from 'node:crypto';
import {
  DISK_PAGE_BYTES,
  type DiskImage,
  type FileExtent,
  flipImageBit,
  listExtents,
  pageNumberOf,
  readPage,
  resizeImage,
  writeImage,
} from './disk-image.js';

/**
 * A simulated file has two images: `cached`, which reads see, and `stored`, which survives a crash. A write changes `cached`
 * at once and joins the queue `unsynced`. A sync applies the front of that queue to `stored`. A crash applies only the writes
 * that its caller lets survive, and resets `cached` to `stored`. A *position* is a write's number in the queue, counted from
 * the file's creation, so it stays valid when earlier writes leave.
 *
 * A failed sync takes writes from the queue without storing them. They are then *stranded*: reads see them, but a crash
 * loses them, even after a later sync has succeeded.
 *
 * The queue of a file that is never synced would grow forever. So once it has used up its `memoryLeft`, its writes are
 * merged into one for each page. The contents stay the same, but a crash has fewer intermediate states to choose from.
 */

/** A change to a file's contents that a crash may still undo. */
export type UnsyncedWrite = {
  /** The length of the file before the change. */
  was: number;
  /** How many of the program's calls it stands for, if it is the result of `mergeWrites`. */
  calls?: number;
} & (({ kind: 'write' } & FileExtent) | { kind: 'truncate'; length: number } | { kind: 'replace'; bytes: Uint8Array });

export type DataWrite = Extract<UnsyncedWrite, { kind: 'write' }>;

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
  /** Replaces the writes since the last `beginSync` by one for each page, whenever the memory that they take has doubled. */
  mergeWrites(): void;
  /** Returns the position after the writes so far, which the sync covers. */
  beginSync(): number;
  /** Whether a sync has ever begun. */
  isEverSynced(): boolean;
  /** Makes the writes before a position durable, and returns those that were not. */
  markSynced(position: number): UnsyncedWrite[];
  /**
   * Handles a failed sync of the writes before a position, and returns them. As on Linux, their pages are marked clean: no
   * later sync writes them, and only a crash reveals the loss. Truncations and replacements survive, because they are in
   * the file system's journal. With `writesWholePages`, a later write to one of those pages makes all of it durable again.
   * Without, the page behaves as if Linux had evicted it before that write.
   */
  markSyncFailed(position: number, writesWholePages?: boolean): UnsyncedWrite[];
  /** Returns the pages in a range that a failed sync has left only in the cache. The caller must write them again. */
  takeStrandedPages(start: number, end: number): FileExtent[];
  /** Stores `survivors` in place of the unsynced writes, and empties the cache. Returns the bytes of failed syncs that it held. */
  rollBack(survivors: readonly UnsyncedWrite[]): number;
  /** Flips the bit at the given offset from the start of the file. */
  flip(bit: number): void;
  /** Makes an empty file a durable copy of `source`, with which it shares the pages. */
  adopt(source: FrozenContents): void;
  /** Returns what the file has adopted, unless it has changed since. */
  origin(): FrozenContents | undefined;
}

export interface FileData {
  length: number;
  extents: FileExtent[];
}

/** Contents that never change, so that the files of many runs can adopt them. */
export interface FrozenContents extends DiskImage {
  /** The bytes outside its holes. */
  dataBytes: number;
  /** The `memoryLeft` of a file to which these contents were just written. A file that adopts them continues from it. */
  memoryLeft: number;
  digest(): string;
}

/** Writes that take less memory are not merged, so that a crash can still fall between any two. */
const MIN_MERGED_BYTES = 2 ** 21;
/** About how much memory a write takes besides its data. */
const WRITE_OVERHEAD_BYTES = 256;

/** A file that adopts the result behaves as if `data` had been written to it. */
export function freezeContents({ length, extents }: FileData): FrozenContents {
  const contents = createDiskContents();
  if (length > 0) contents.truncate(length);
  let dataBytes = 0;
  for (const { at, bytes } of extents) {
    contents.write(at, bytes);
    contents.mergeWrites();
    dataBytes += bytes.length;
  }
  const { image, memoryLeft } = contents.exposeState();
  let digest: string | undefined;
  return { ...image, memoryLeft, dataBytes, digest: () => (digest ??= digestImage(image)) };
}

function digestImage(image: DiskImage): string {
  const hash = createHash('sha256').update(`${image.length}`);
  for (const { at, bytes } of listExtents(image)) hash.update(` ${at} `).update(bytes);
  return hash.digest('hex');
}

export function createDiskContents(): DiskContents & { exposeState(): { image: DiskImage; memoryLeft: number } } {
  const unsynced: UnsyncedWrite[] = [];
  const cached: DiskImage = { length: 0, pages: new Map() };
  const stored: DiskImage = { length: 0, pages: new Map() };
  /** What failed syncs have left only in the cache, by page. */
  const stranded = new Map<number, DataWrite[]>();
  /** Whether storing a write also stores the stranded writes on its pages. See `markSyncFailed`. */
  let storesWholePages = false;
  /** The position of the first unsynced write, and that at which the last sync began. */
  let firstPosition = 0;
  let syncPosition = -1;
  /** How much more memory the writes may take before they are merged. */
  let memoryLeft = MIN_MERGED_BYTES;
  let origin: FrozenContents | undefined;

  /** Makes a write durable. */
  function store(write: UnsyncedWrite): void {
    if (stranded.size > 0 && write.kind === 'truncate') cutStranded(stranded, write.length);
    if (stranded.size > 0 && write.kind === 'write' && storesWholePages)
      for (const { at } of splitWrite(write, DISK_PAGE_BYTES)) {
        for (const part of stranded.get(pageNumberOf(at)) ?? []) applyWrite(stored, cached, part);
        stranded.delete(pageNumberOf(at));
      }
    applyWrite(stored, cached, write);
  }

  /** Applies a write to the cache, and queues it for the disk. */
  function change(write: UnsyncedWrite): void {
    origin = undefined;
    applyWrite(cached, stored, write);
    unsynced.push(write);
    memoryLeft -= memoryOf(write);
  }

  function takeBefore(position: number): UnsyncedWrite[] {
    const taken = unsynced.splice(0, position - firstPosition);
    firstPosition += taken.length;
    return taken;
  }

  return {
    unsynced,
    length: () => cached.length,
    storedBytes: () => cached.pages.size * DISK_PAGE_BYTES,
    copy: () => copyImage(cached),
    extents: () => listExtents(cached),
    write: (at, bytes) => change({ kind: 'write', at, bytes: new Uint8Array(bytes), was: cached.length }),
    truncate: (length) => change({ kind: 'truncate', length, was: cached.length }),
    replace: (bytes) => change({ kind: 'replace', bytes: new Uint8Array(bytes), was: cached.length }),
    mergeWrites() {
      if (memoryLeft >= 0) return;
      memoryLeft = MIN_MERGED_BYTES;
      // The writes that a sync in progress covers must keep their positions.
      const writes = unsynced.splice(Math.max(0, syncPosition - firstPosition));
      for (const write of writes.length > 1 ? mergeIntoPages(writes, cached) : writes) {
        unsynced.push(write);
        // The queue may grow by its own size again before the next merge.
        memoryLeft += memoryOf(write);
      }
    },
    beginSync() {
      memoryLeft = MIN_MERGED_BYTES;
      syncPosition = firstPosition + unsynced.length;
      return syncPosition;
    },
    isEverSynced: () => syncPosition >= 0,
    markSynced(position) {
      const writes = takeBefore(position);
      for (const write of writes) store(write);
      return writes;
    },
    markSyncFailed(position, writesWholePages = false) {
      storesWholePages = writesWholePages;
      const writes = takeBefore(position);
      for (const write of writes) {
        if (write.kind === 'write') strand(stranded, write);
        else store(write);
      }
      return writes;
    },
    takeStrandedPages(start, end) {
      const pages = [...stranded.keys()].filter((page) => page >= pageNumberOf(start) && page * DISK_PAGE_BYTES < end);
      for (const page of pages) stranded.delete(page);
      return pages.flatMap((page) => readPage(cached, page) ?? []);
    },
    rollBack(survivors) {
      for (const write of survivors) store(write);
      takeBefore(Number.POSITIVE_INFINITY);
      const strandedBytes = countWrittenBytes([...stranded.values()].flat());
      stranded.clear();
      Object.assign(cached, { length: stored.length, pages: new Map(stored.pages) });
      return strandedBytes;
    },
    adopt(source) {
      const { length, pages } = source;
      for (const image of [cached, stored]) Object.assign(image, { length, pages: new Map(pages), base: pages });
      memoryLeft = source.memoryLeft;
      origin = source;
    },
    origin: () => origin,
    exposeState: () => ({ image: cached, memoryLeft }),
    flip(bit) {
      origin = undefined;
      flipImageBit(cached, stored, bit);
      flipImageBit(stored, cached, bit);
    },
  };
}

/** Adds a write to `stranded`, and drops the earlier ones that it covers completely. */
function strand(stranded: Map<number, DataWrite[]>, write: DataWrite): void {
  for (const part of splitWrite(write, DISK_PAGE_BYTES)) {
    const others = stranded.get(pageNumberOf(part.at)) ?? [];
    const visible = others.filter((other) => other.at < part.at || endOfWrite(other) > endOfWrite(part));
    stranded.set(pageNumberOf(part.at), [...visible, part]);
  }
}

function cutStranded(stranded: Map<number, DataWrite[]>, length: number): void {
  for (const [page, parts] of stranded)
    stranded.set(
      page,
      parts.flatMap((part) => (part.at < length ? cutWrite(part, length) : [])),
    );
}

export const endOfWrite = ({ at, bytes }: DataWrite) => at + bytes.length;

/** Returns the part of a write before an offset in the file. */
export function cutWrite(write: DataWrite, end: number): DataWrite {
  return { ...write, bytes: write.bytes.subarray(0, Math.max(0, end - write.at)) };
}

/** Splits a write where its offset in the file is a multiple of `size`. */
export function splitWrite(write: DataWrite, size: number): DataWrite[] {
  const parts: DataWrite[] = [];
  for (let done = 0; done < write.bytes.length; done += parts.at(-1)!.bytes.length) {
    const at = write.at + done;
    parts.push({ ...write, at, bytes: write.bytes.subarray(done, done + size - (at % size)) });
  }
  return parts;
}

export function countWriteCalls(writes: readonly UnsyncedWrite[]): number {
  return writes.reduce((sum, { calls = 1 }) => sum + calls, 0);
}

export function countWrittenBytes(writes: readonly UnsyncedWrite[]): number {
  return writes.reduce((sum, write) => sum + (write.kind === 'write' ? write.bytes.length : 0), 0);
}

function memoryOf(write: UnsyncedWrite): number {
  return WRITE_OVERHEAD_BYTES + (write.kind === 'truncate' ? 0 : write.bytes.length);
}

function copyImage(image: DiskImage): Uint8Array {
  const whole = new Uint8Array(image.length);
  for (const { at, bytes } of listExtents(image)) whole.set(bytes, at);
  return whole;
}

/** Returns changes with the same effect as `writes`, whose result is `image`. They write each page at most once. */
function mergeIntoPages(writes: readonly UnsyncedWrite[], image: DiskImage): UnsyncedWrite[] {
  const { was } = writes[0]!;
  const calls = countWriteCalls(writes);
  if (writes.some(({ kind }) => kind === 'replace')) return [{ kind: 'replace', bytes: copyImage(image), was, calls }];
  const pages = new Set<number>();
  let length = was;
  for (const write of writes) {
    if (write.kind === 'truncate') length = Math.min(length, write.length);
    else if (write.kind === 'write')
      for (let page = pageNumberOf(write.at); page * DISK_PAGE_BYTES < endOfWrite(write); page++) pages.add(page);
  }
  const merged: UnsyncedWrite[] = length < was ? [{ kind: 'truncate', length, was }] : [];
  for (const { at, bytes } of [...pages].sort((a, b) => a - b).flatMap((page) => readPage(image, page) ?? [])) {
    merged.push({ kind: 'write', at, bytes, was: length });
    length = Math.max(length, at + bytes.length);
  }
  merged.push({ kind: 'truncate', length: image.length, was: length });
  // The first write stands for all calls, because a checker takes them for durable if a crash may have kept any of them.
  return merged.map((write, index) => ({ ...write, calls: index === 0 ? calls : 0 }));
}

/** Applies a write to one image of a file. `twin` is the other image, whose shared pages must be copied before they change. */
function applyWrite(image: DiskImage, twin: DiskImage, write: UnsyncedWrite): void {
  if (write.kind === 'truncate') {
    // After a failed sync the stored copy may be the shorter one, and shortening the file must not extend it.
    const isExtension = write.length > write.was;
    resizeImage(image, twin, isExtension ? write.length : Math.min(image.length, write.length));
  } else if (write.kind === 'replace') {
    resizeImage(image, twin, write.bytes.length);
    writeImage(image, twin, 0, write.bytes);
  } else writeImage(image, twin, write.at, write.bytes);
}
