import { DEFAULT_TEAR_PROBABILITY, type DiskFaults } from '../node-api/machine-faults.js';
import { integerIn, type KeyedRandom, randomSequence } from '../node-api/random.js';
import type { DiskContents } from './disk-contents.js';
import { keepPrefix, scatterWrites, type WriteLoss } from './disk-tearing.js';
import type { DiskTree, Inode } from './disk-tree.js';

/** Applies the models of DiskLoss to a disk. `crash` keys the random choices. */
export interface DiskDamage {
  loseAnything(crash: number): void;
  loseData(crash: number): void;
  /** Every stored bit is equally likely to flip. */
  flipBits(crash: number): void;
}

export type FileInode = Inode & { contents: DiskContents };

interface DamagedDisk {
  tree: DiskTree;
  faults: Readonly<DiskFaults>;
  keepsCache: boolean;
  allFiles(): FileInode[];
  randomFor(purpose: string, file?: FileInode): KeyedRandom;
  record(kind: string, fields: Record<string, unknown>, file?: FileInode): void;
}

export function createDiskDamage(disk: DamagedDisk): DiskDamage {
  const { tree, faults, keepsCache, allFiles, randomFor, record } = disk;

  function loseDirectoryChanges(crash: number): void {
    const unsynced = tree.countUnsynced();
    const kept = integerIn(randomFor('journal')(crash), 0, unsynced);
    tree.rollBack(kept);
    if (kept < unsynced) record('undone', { changes: unsynced - kept });
  }

  function drawLoss(file: FileInode, crash: number): WriteLoss {
    const { unsynced, length } = file.contents;
    const sample = (purpose: string) => randomFor(purpose, file)(crash);
    const tears = unsynced.length > 0 && sample('torn') < (faults.tear ?? DEFAULT_TEAR_PROBABILITY);
    if (!tears) return keepPrefix(unsynced, integerIn(sample('kept'), 0, unsynced.length));
    return scatterWrites(unsynced, length(), randomSequence(randomFor(`pages ${crash}`, file)));
  }

  function applyLoss(file: FileInode, { survivors, lost, torn }: WriteLoss): void {
    const strandedBytes = file.contents.rollBack(survivors);
    // A node's history counts these bytes as lost at the failed sync.
    const bytes = lost.bytes + (keepsCache ? strandedBytes : 0);
    if (lost.writes + bytes > 0) record('lost', { ...lost, bytes }, file);
    if (torn !== undefined) record('torn', torn, file);
  }

  function flipBits(crash: number): void {
    const files = allFiles();
    const bitsOf = ({ contents }: FileInode) => contents.length() * 8;
    const total = files.reduce((sum, file) => sum + bitsOf(file), 0);
    for (let nth = 0; nth < (faults.flip ?? 0) && total > 0; nth++) {
      let bit = integerIn(randomFor('flip')(crash * 64 + nth), 0, total - 1);
      let index = 0;
      while (bit >= bitsOf(files[index]!)) bit -= bitsOf(files[index++]!);
      files[index]!.contents.flip(bit);
      record('flipped', { at: Math.floor(bit / 8), bit: bit % 8 }, files[index]!);
    }
  }

  return {
    loseAnything(crash) {
      loseDirectoryChanges(crash);
      for (const file of allFiles()) applyLoss(file, drawLoss(file, crash));
    },
    loseData(crash) {
      tree.markSynced(Number.POSITIVE_INFINITY);
      for (const file of allFiles()) {
        const { unsynced, isEverSynced } = file.contents;
        applyLoss(file, isEverSynced() ? drawLoss(file, crash) : keepPrefix(unsynced, 0));
      }
    },
    flipBits,
  };
}
