/** The data folder is rebuilt for each incarnation, so the link must be given the inode numbers that the program has seen. */

import type { SimulatedDisk } from '../../../hosts/sim/disk.js';
import type { Inode } from '../../../hosts/sim/disk-tree.js';
import { type Frame, integerArgument, pathArgument } from '../lockstep/frames.js';

/** The link gives the numbers up to this one to the files of a start-up. */
const LAST_STARTUP_NUMBER = 100_000;

const known = new WeakMap<Inode, { number: number; reservedBytes: number }>();

/** Applies an `inode` frame. */
export function noteInode(disk: SimulatedDisk, frame: Frame): void {
  const inode = disk.find(pathArgument(frame, 3));
  if (inode) known.set(inode, { number: integerArgument(frame, 1), reservedBytes: integerArgument(frame, 2) });
}

/** Returns the `inode` settings. Entries that no incarnation has reported, such as installed ones, get their numbers here. */
export function listInodeRecords(disk: SimulatedDisk): string[] {
  const entries = [{ path: '.', inode: disk.find('.')! }, ...disk.listing()];
  let highest = entries.reduce((max, { inode }) => Math.max(max, known.get(inode)?.number ?? 0), LAST_STARTUP_NUMBER);
  // A power loss can bring back a removed file whose number has been used again.
  const owners = new Map<number, Inode>();
  return entries.map(({ path, inode }) => {
    let facts = known.get(inode);
    if (!facts || (owners.get(facts.number) ?? inode) !== inode) facts = { number: ++highest, reservedBytes: 0 };
    known.set(inode, facts);
    owners.set(facts.number, inode);
    return `inode=${facts.number} ${facts.reservedBytes} ${path}`;
  });
}
