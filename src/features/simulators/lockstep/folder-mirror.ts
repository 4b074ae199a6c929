import { findUnreportedChange, rebuildDataFolder, saveFileAttributes } from './data-folder.js';
import type { FileFrames } from './file-frames.js';
import { forgetChangedFiles, type InstalledFiles } from './installed-files.js';
import type { LinkedNode } from './link-kind.js';
import type { LinkProcess } from './link-process.js';
import { refuseInLanguageLink } from './refusal.js';

/** What the last incarnation of each idle process has left of its installation. */
const leftInstalled = new WeakMap<LinkProcess, InstalledFiles>();

/** Makes the real data folder of one incarnation a copy of its simulated disk, and checks that it remains one. */
export function createFolderMirror({ command, context }: LinkedNode, files: Pick<FileFrames, 'isMapped'>) {
  const { clock, disk } = context;
  let installed: InstalledFiles = new Map();
  return {
    rebuild(link: LinkProcess): void {
      installed = leftInstalled.get(link) ?? installed;
      leftInstalled.delete(link);
      rebuildDataFolder(link.dataFolder, disk, clock.epoch + clock.wall() / 1e9, installed);
    },
    /** A program that writes files without its link would lose them at every restart, and be accused of losing data. */
    verify(link: LinkProcess): void {
      if (files.isMapped()) installed.clear();
      forgetChangedFiles(installed, link.dataFolder, disk);
      const path = findUnreportedChange(link.dataFolder, disk.listing(), installed);
      if (path === undefined) return;
      const why = `${context.node} changed ${JSON.stringify(path)} in its data folder in a way that the simulator cannot intercept`;
      context.fail(
        refuseInLanguageLink(command, why, 'Native libraries, such as database engines, and memory maps do that.'),
      );
    },
    /** The files of a folder that cannot be verified must not be reused. */
    forgetInstalled: () => installed.clear(),
    save(link: LinkProcess): void {
      saveFileAttributes(link.dataFolder, disk, installed);
      // A folder that stays would keep its extended attributes.
      if (installed.size > 0 && disk.listExtendedAttributes().length === 0) leftInstalled.set(link, installed);
    },
  };
}
