import { DEFAULT_TEAR_PROBABILITY, type DiskFaults } from '../../node-api/machine-faults.js';
import { integerIn, type KeyedRandom } from '../../node-api/random.js';
import { type DiskContents, tearPointsOf } from './disk-contents.js';
import type { DiskTree, Inode } from './disk-tree.js';

/** Applies the models of DiskLoss to a disk. `crash` is the number of the crash, which keys its random choices. */
export interface DiskDamage {
  keepPrefix(crash: number): void;
  dropAllWrites(): void;
  /** Every stored bit is equally likely to flip. */
  flipBits(crash: number): void;
}

export type FileInode = Inode & { contents: DiskContents };

interface DamagedDisk {
  tree: DiskTree;
  faults: Readonly<DiskFaults>;
  allFiles(): FileInode[];
  randomFor(purpose: string, file?: FileInode): KeyedRandom;
  record(kind: string, fields: Record<string, unknown>, file?: FileInode): void;
}

export function createDiskDamage({ tree, faults, allFiles, randomFor, record }: DamagedDisk): DiskDamage {
  function loseDirectoryChanges(crash: number): void {
    const unsynced = tree.countUnsynced();
    const kept = integerIn(randomFor('journal')(crash), 0, unsynced);
    tree.rollBack(kept);
    if (kept < unsynced) record('undone', { changes: unsynced - kept });
  }

  /** Keeps a random number of a file's unsynced writes whole, and possibly a part of the next one. */
  function loseWrites(file: FileInode, crash: number): void {
    const { unsynced } = file.contents;
    const sample = (purpose: string) => randomFor(purpose, file)(crash);
    const tear = sample('torn') < (faults.tear ?? DEFAULT_TEAR_PROBABILITY);
    const whole = integerIn(
      sample('kept'),
      0,
      unsynced.length - (tear && tearPointsOf(unsynced.at(-1)).count > 0 ? 1 : 0),
    );
    const [next, writes] = [unsynced[whole], unsynced.length - whole];
    const points = tearPointsOf(next);
    const part = tear && points.count > 0 ? points.nth(integerIn(sample('part'), 0, points.count - 1)) : 0;
    const bytes = file.contents.rollBack(whole, part);
    if (writes > 0) record('lost', { writes, bytes }, file);
    if (part > 0 && next?.kind === 'write') record('torn', { at: next.at, bytes: part }, file);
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
    keepPrefix(crash) {
      loseDirectoryChanges(crash);
      for (const file of allFiles()) loseWrites(file, crash);
    },
    dropAllWrites() {
      tree.markSynced(Number.POSITIVE_INFINITY);
      for (const file of allFiles()) {
        const writes = file.contents.unsynced.length;
        const bytes = file.contents.rollBack(0, 0);
        if (writes > 0) record('lost', { writes, bytes }, file);
      }
    },
    flipBits,
  };
}
