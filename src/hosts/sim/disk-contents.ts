/** An append, truncation or replacement that a crash may still undo. */
export interface UnsyncedWrite {
  /** The file offset of the change. */
  at: number;
  /** The number of bytes appended; 0 for a truncation or replacement. */
  appended: number;
  /** The bytes that a truncation removed. */
  cut?: Uint8Array;
  /** The contents before a replacement. */
  replaced?: Uint8Array;
}

/** A byte range whose sync failed. It reads back correctly until the next crash, but it never reached the disk. */
interface Hole {
  from: number;
  to: number;
}

/** The contents of a simulated file, with an undo log of the writes that are not durable yet. */
export interface DiskContents {
  length(): number;
  copy(): Uint8Array;
  append(bytes: Uint8Array): void;
  truncate(length: number): void;
  replace(bytes: Uint8Array): void;
  /** Writes that are not durable yet, oldest first. */
  readonly unsynced: UnsyncedWrite[];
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

export function createDiskContents(): DiskContents {
  const unsynced: UnsyncedWrite[] = [];
  /** The holes in the file as it was before the first unsynced write. */
  let holes: Hole[] = [];
  let bytes = new Uint8Array(256);
  let length = 0;

  function appendBytes(data: Uint8Array): void {
    if (length + data.length > bytes.length) {
      const larger = new Uint8Array(Math.max(bytes.length * 2, length + data.length));
      larger.set(bytes.subarray(0, length));
      bytes = larger;
    }
    bytes.set(data, length);
    length += data.length;
  }

  /** Removes writes from the undo log and returns the bytes lost. Truncating or replacing a range removes its holes. */
  function retire(count: number, areLost: boolean): number {
    let lost = 0;
    for (const { at, appended } of unsynced.splice(0, count)) {
      if (appended === 0)
        holes = holes.filter(({ from }) => from < at).map(({ from, to }) => ({ from, to: Math.min(to, at) }));
      else if (areLost) {
        holes.push({ from: at, to: at + appended });
        lost += appended;
      }
    }
    return lost;
  }

  /** Fills each hole with zeros, or truncates the file if the hole is at its end. */
  function applyHoles(): void {
    for (const { from, to } of holes.reverse()) {
      if (to >= length) length = Math.min(length, from);
      else bytes.fill(0, from, to);
    }
    holes = [];
  }

  return {
    unsynced,
    markSynced: (count) => retire(count, false),
    markSyncFailed: (count) => retire(count, true),
    length: () => length,
    copy: () => bytes.slice(0, length),
    append(data) {
      appendBytes(data);
      unsynced.push({ at: length - data.length, appended: data.length });
    },
    truncate(to) {
      unsynced.push({ at: to, appended: 0, cut: bytes.slice(to, length) });
      length = to;
    },
    replace(replacement) {
      unsynced.push({ at: 0, appended: 0, replaced: bytes.slice(0, length) });
      length = 0;
      appendBytes(replacement);
    },
    rollBack(whole, part) {
      let lost = 0;
      while (unsynced.length > whole) {
        const { appended, cut, replaced } = unsynced.pop()!;
        if (replaced !== undefined) length = 0;
        const undone = cut ?? replaced;
        if (undone !== undefined) appendBytes(undone);
        const removed = unsynced.length === whole ? appended - part : appended;
        length -= removed;
        lost += removed;
      }
      retire(unsynced.length, false);
      applyHoles();
      return lost;
    },
    flip(bit) {
      bytes[bit >> 3]! ^= 1 << (bit & 7);
    },
  };
}
