/** Something done to a file that a crash may still undo. */
export interface UnsyncedWrite {
  /** Where it wrote, or cut something off. */
  at: number;
  /** Bytes written at the end; 0: it cut something off, or replaced everything. */
  appended: number;
  /** What it has cut off. */
  cut?: Uint8Array;
  /** What stood there before it replaced everything. */
  replaced?: Uint8Array;
}

/** Bytes that are read as written until the next crash, and are not on the disk. */
interface Hole {
  from: number;
  to: number;
}

/** The bytes of a file, and how to go back to what is safe of them. */
export interface DiskContents {
  length(): number;
  copy(): Uint8Array;
  append(bytes: Uint8Array): void;
  truncate(length: number): void;
  replace(bytes: Uint8Array): void;
  /** Writes that are not safe yet, in their order. */
  readonly unsynced: UnsyncedWrite[];
  /** The first `count` unsafe writes are safe. */
  markSynced(count: number): void;
  /**
   * A sync of the first `count` unsafe writes has failed. Linux then takes their pages for clean: no later sync writes them, and
   * only a crash shows that they never were on the disk. What was cut off or replaced is in the file system's journal.
   * Answers how many bytes are lost.
   */
  markSyncFailed(count: number): number;
  /** Undoes the unsafe writes but for the first `whole` and `part` bytes of the one behind; answers the bytes lost. */
  rollBack(whole: number, part: number): number;
  /** Turns over a bit, counted from the first of the file. */
  flip(bit: number): void;
}

export function createDiskContents(): DiskContents {
  const unsynced: UnsyncedWrite[] = [];
  /** As they are before the first unsafe write. */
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

  /** What is cut off or replaced takes its holes along. Answers how many bytes are lost, if they are. */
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

  /** Nothing is where a hole was, and the file ends before one that would be its end. */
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
    replace(whole) {
      unsynced.push({ at: 0, appended: 0, replaced: bytes.slice(0, length) });
      length = 0;
      appendBytes(whole);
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
