import type { SimulatedDisk } from '../../../hosts/sim/disk.js';
import { type FileData, type FrozenContents, freezeContents } from '../../../hosts/sim/disk-contents.js';
import type { FileSystem } from '../../../hosts/sim/disk-mount.js';
import type { Inode } from '../../../hosts/sim/disk-tree.js';

/** All that a disk holds, as plain data that another process can read. */
export interface DiskCopy<File = FileData> {
  /** An entry with only a path is a folder. `sameAs` is an earlier name of a file. */
  entries: { path: string; sameAs?: string; target?: string; file?: File }[];
  extendedAttributes: ReturnType<SimulatedDisk['listExtendedAttributes']>;
  modes: [path: string, mode: number][];
}

/** Returns access to a disk for the simulator itself, whose calls no fault can skip. */
export function mountDirectly(disk: SimulatedDisk): FileSystem {
  return disk.mount(
    0,
    () => true,
    () => {},
  );
}

/** The result is valid until the disk changes. */
export function readDisk(disk: SimulatedDisk): DiskCopy {
  const firstNames = new Map<Inode, string>();
  return {
    entries: disk.listing().map(({ path, inode }) => {
      if (firstNames.has(inode)) return { path, sameAs: firstNames.get(inode)! };
      firstNames.set(inode, path);
      const { target, contents } = inode;
      if (target !== undefined) return { path, target };
      return contents ? { path, file: { length: contents.length(), extents: contents.extents() } } : { path };
    }),
    extendedAttributes: disk.listExtendedAttributes(),
    modes: Array.from(disk.attributes, ([path, { mode }]) => [path, mode]),
  };
}

/** Any number of disks can share the pages of the result. */
export function freezeDisk(copy: DiskCopy): DiskCopy<FrozenContents> {
  const entries = copy.entries.map(({ file, ...entry }) => (file ? { ...entry, file: freezeContents(file) } : entry));
  return { ...copy, entries };
}

/** Fills an empty disk durably. */
export function fillDisk(disk: SimulatedDisk, copy: DiskCopy<FrozenContents>, modifiedAt: number): void {
  const mounted = mountDirectly(disk);
  for (const { path, sameAs, target, file } of copy.entries) {
    if (sameAs !== undefined) mounted.link(sameAs, path);
    else if (target !== undefined) mounted.symlink(path, target);
    else if (file === undefined) mounted.mkdir(path);
    else {
      mounted.open(0, path);
      mounted.adopt(0, file);
    }
  }
  for (const { path, name, value } of copy.extendedAttributes) {
    mounted.open(0, path);
    mounted.setAttribute(0, name, value);
  }
  for (const [path, mode] of copy.modes) disk.attributes.set(path, { modifiedAt, mode });
  disk.writeBack();
  disk.end('none', 'exit');
}
