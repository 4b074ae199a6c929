import { integerIn } from '../node-api/random.js';
import {
  countWriteCalls,
  countWrittenBytes,
  cutWrite,
  type DataWrite,
  endOfWrite,
  splitWrite,
  type UnsyncedWrite,
} from './disk-contents.js';
import { DISK_PAGE_BYTES } from './disk-image.js';

/** Chooses what a power loss leaves of one file's unsynced writes. disk.ts states the model. */

/** A disk writes a sector of this many bytes atomically. */
const SECTOR_SIZE = 512;

export interface WriteLoss {
  survivors: UnsyncedWrite[];
  /** The writes that did not survive whole. If some later ones did, `newest` counts those after the last of them. */
  lost: { writes: number; bytes: number; newest?: number };
  /**
   * Set unless the file is as it was between two writes. `at` is the offset of the first write that did not survive whole,
   * `bytes` is what survives of it and of later ones, and `zeros` is how much appended data now reads as zeros.
   */
  torn?: { at: number; bytes: number; zeros?: number };
}

/** Keeps the first `count` writes. */
export function keepPrefix(writes: readonly UnsyncedWrite[], count: number): WriteLoss {
  const rest = writes.slice(count);
  return { survivors: writes.slice(0, count), lost: { writes: countWriteCalls(rest), bytes: countWrittenBytes(rest) } };
}

/** Few writes often survive in order by chance, and some cannot be torn at all. */
const MAX_ATTEMPTS = 6;

/** Leaves each page or sector, and the length, as it was at a random moment of its own. `length` is the current one. */
export function scatterWrites(writes: readonly UnsyncedWrite[], length: number, random: () => number): WriteLoss {
  for (let attempt = 1; ; attempt++) {
    const loss = drawScatteredLoss(writes, length, random);
    if (loss.torn !== undefined || attempt === MAX_ATTEMPTS) return loss;
  }
}

/** The share of pages that are up to date. A high one leaves a single hole in a long stretch. */
const CURRENT_SHARES = [0.3, 0.6, 0.9];

function drawScatteredLoss(writes: readonly UnsyncedWrite[], currentLength: number, random: () => number): WriteLoss {
  const unit = random() < 0.5 ? DISK_PAGE_BYTES : SECTOR_SIZE;
  const share = CURRENT_SHARES[integerIn(random(), 0, CURRENT_SHARES.length - 1)]!;
  /** A moment is the number of writes that had been made by then. */
  const drawMoment = () =>
    random() < share ? writes.length : random() < 0.5 ? 0 : integerIn(random(), 0, writes.length - 1);
  const lengthMoment = drawMoment();
  const length = lengthMoment < writes.length ? drawLength(writes[lengthMoment]!, random) : currentLength;
  const moments = new Map<number, number>();
  // A truncation writes the page that it cuts, because it fills the rest with zeros.
  for (const [index, write] of writes.slice(0, lengthMoment).entries())
    if (write.kind === 'truncate' && write.length < write.was && write.length % unit > 0)
      moments.set(Math.floor(write.length / unit), Math.max(index, drawMoment()));
  function reachesDisk({ at }: DataWrite, index: number): boolean {
    const key = Math.floor(at / unit);
    if (!moments.has(key)) moments.set(key, drawMoment());
    return index < moments.get(key)!;
  }

  let zeros = 0;
  // What follows an undone truncation may have gone to new blocks, which the file on the disk does not own.
  let isCutOff = false;
  const kept = writes.map((write, index): UnsyncedWrite[] => {
    if (write.kind !== 'write') {
      isCutOff ||= index >= lengthMoment && (write.kind === 'replace' || write.length < write.was);
      return index < lengthMoment ? [write] : [];
    }
    if (isCutOff) return [];
    return splitWrite(index < lengthMoment ? write : cutWrite(write, length), unit).filter((part) => {
      if (reachesDisk(part, index)) return true;
      zeros += Math.max(0, Math.min(endOfWrite(part), length) - Math.max(part.at, write.was));
      return false;
    });
  });
  const survivors: UnsyncedWrite[] = [...kept.flat(), { kind: 'truncate', length, was: 0 }];
  return { survivors, ...describeLoss(writes, kept, zeros) };
}

/** Returns the length before a change, or one at which it had extended the file by some whole sectors. */
function drawLength(next: UnsyncedWrite, random: () => number): number {
  if (next.kind !== 'write' || random() < 0.5) return next.was;
  const first = Math.floor(Math.max(next.was, next.at) / SECTOR_SIZE) + 1;
  const last = Math.ceil(endOfWrite(next) / SECTOR_SIZE) - 1;
  return first > last ? next.was : SECTOR_SIZE * integerIn(random(), first, last);
}

/** `kept` has the surviving parts of each write. */
function describeLoss(
  writes: readonly UnsyncedWrite[],
  kept: readonly UnsyncedWrite[][],
  zeros: number,
): Omit<WriteLoss, 'survivors'> {
  const isWhole = (write: UnsyncedWrite, index: number) =>
    kept[index]!.length > 0 && countWrittenBytes(kept[index]!) === countWrittenBytes([write]);
  const damaged = writes.filter((write, index) => !isWhole(write, index));
  const count = countWriteCalls(damaged);
  const newest = countWriteCalls(writes.slice(writes.findLastIndex(isWhole) + 1));
  const bytes = countWrittenBytes(writes) - countWrittenBytes(kept.flat());
  const lost = { writes: count, bytes, ...(newest < count && { newest }) };
  const first = damaged.find((write) => write.kind === 'write');
  if (first === undefined) return { lost };
  const torn = { at: first.at, bytes: countWrittenBytes(kept.slice(writes.indexOf(first)).flat()) };
  return zeros > 0 ? { lost, torn: { ...torn, zeros } } : torn.bytes > 0 ? { lost, torn } : { lost };
}
