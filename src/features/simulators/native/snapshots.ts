import type { SnapshotUse } from '../../../run/launcher.js';
import { type CacheEntry, openCacheEntry } from '../../../support/files/command-cache.js';
import { sum } from '../../../support/numbers.js';

/**
 * Keeps the snapshots of start-ups, for all processes of a command. Between runs with the same settings, a start-up differs only
 * in the time of day at which it begins:
 *
 * - A dated snapshot serves the starts at the time at which it was recorded: a member's first start in most runs with one seed,
 *   or restarts that are aligned to the same time.
 * - An undated snapshot serves all other starts of a search. Its program has seen a wrong time, which may change the run.
 */

export interface StartupIdentity {
  /** See NativeServer. */
  programId: string;
  /** A digest of all that the program can see and that does not depend on the seed. */
  machine: string;
  /** The settings that depend on the block of seeds. */
  seeded: readonly string[];
  block: number;
  incarnation: number;
  /** The wall clock at the start. */
  wall: number;
  /** Whether other runs are likely to restart at that time. */
  isAligned: boolean;
}

/** The place of one snapshot, which may not have been recorded yet. */
export interface SnapshotSlot {
  isDated: boolean;
  /** Returns the path of its file, if there is one, and notes that the run uses it. */
  take(): string | undefined;
  /** False if a start-up on this machine could not be saved, or was too short. Another seed is unlikely to change that. */
  canBeSaved(): boolean;
  /** The image is empty if the start-up could not be saved. */
  keep(image: Uint8Array): void;
}

/** For the snapshots that this process has recorded. */
const MAX_KEPT_BYTES = 2 ** 30;

let kept: { entry: CacheEntry; block: number; size: number; isRare: boolean }[] = [];

/** Returns undefined if the member must start normally. */
export function chooseSnapshot(use: SnapshotUse, identity: StartupIdentity): SnapshotSlot | undefined {
  const { programId, machine, seeded, block, incarnation, wall, isAligned } = identity;
  const isRestart = incarnation > 1;
  const date = JSON.stringify([seeded, wall]);
  const isUsualDate = !isRestart && isFirstDate(machine, date);
  const isDated = isUsualDate || !use.allowsWrongDate;
  // Recording costs more than starting, so any other time must first occur twice.
  if (isDated && !isUsualDate && !isAligned && openCacheEntry('start', machine, date).write('')) return undefined;
  const kind = { programId, isDated, isRestart };
  if (!use.allows(kind)) return undefined;
  const entry = openCacheEntry('snapshot', machine, isDated ? date : seeded);
  const unsaved = openCacheEntry('unsaved', machine);
  const unkept = openCacheEntry('unkept', machine, seeded);
  return {
    isDated,
    take() {
      const path = entry.locate();
      if (path !== undefined) use.restored.push(kind);
      return path;
    },
    canBeSaved: () => unsaved.locate() === undefined && unkept.locate() === undefined,
    keep(image) {
      if (image.length === 0) unsaved.write('');
      else if (makeRoom(block, image.length) && entry.write(image))
        kept.push({ entry, block, size: image.length, isRare: isDated && !isUsualDate });
      // On a full disk, the member only starts more slowly.
      else if (entry.locate() === undefined) unkept.write('');
    },
  };
}

/** Whether a machine starts as it did in the command's first run. */
function isFirstDate(machine: string, date: string): boolean {
  const first = openCacheEntry('first start', machine);
  first.write(date);
  return first.read()?.toString() === date;
}

/** The snapshots of other blocks and of rare dates make room for a new one, the oldest first. */
function makeRoom(block: number, size: number): boolean {
  kept = kept.filter(({ entry }) => entry.locate() !== undefined);
  let excess = sum(kept.map((one) => one.size)) + size - MAX_KEPT_BYTES;
  for (const old of kept) {
    if (excess <= 0 || (old.block === block && !old.isRare)) continue;
    old.entry.remove();
    excess -= old.size;
  }
  return excess <= 0;
}
