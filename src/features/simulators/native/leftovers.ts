import type { SimulatedDisk } from '../../../hosts/sim/disk.js';

/** What the incarnations of one machine have left behind that its disk does not hold. */
export interface Leftovers {
  /** A file outside the data folder that one of them has synced. */
  volatileFile?: string;
  /** The files that they have written there. */
  scratchFiles: Set<string>;
  /** The modes of the named pipes in the data folder, by path. */
  pipes: Map<string, number>;
  /** The hidden files that they have looked for. */
  hiddenFiles: Set<string>;
  /** When the last one ended. */
  endedAt?: number;
}

/** A machine keeps its disk for the whole run. */
const leftovers = new WeakMap<SimulatedDisk, Leftovers>();

export function leftoversOf(disk: SimulatedDisk): Leftovers {
  if (!leftovers.has(disk)) leftovers.set(disk, { scratchFiles: new Set(), pipes: new Map(), hiddenFiles: new Set() });
  return leftovers.get(disk)!;
}

/** Completes the copy of an installed disk. An installation may do what it likes with its temporary files. */
export function copyInstallLeftovers({ scratchFiles, pipes }: Leftovers, disk: SimulatedDisk): void {
  leftoversOf(disk).pipes = new Map(pipes);
  leftoversOf(disk).scratchFiles = new Set([...scratchFiles].filter((path) => !/^(\/var)?\/tmp\//.test(path)));
}

/** A program may look for these after a restart, but does not need them. */
const DISPENSABLE_FILE = /\.(log|out|err|pid|lock|so|pyc|cookie)$|\/(logs?|hsperfdata_\w+|\.?cache)\//;

/** Returns the files that a restarted program would still find on a real machine. */
export function listLostFiles({ scratchFiles }: Leftovers): string[] {
  return [...scratchFiles].filter((path) => !DISPENSABLE_FILE.test(path));
}

/** Returns whether a file is in the user's caches, which programs must be able to lose even if they have synced them. */
export function isInUserCache(path: string, { XDG_CACHE_HOME }: Record<string, string>): boolean {
  return path.includes('/.cache/') || (Boolean(XDG_CACHE_HOME) && path.startsWith(`${XDG_CACHE_HOME}/`));
}
