/** The versions of one key in a simulated database, in order. */
export interface VersionChain {
  readonly key: number;
  /** For a versioned key, the values are the version numbers. */
  readonly values: number[];
  /** The commit that created each version, in ascending order. */
  readonly commits: number[];
  /** The last value that was assigned to a write of this key. */
  lastAssigned: number;
}

export function createVersionChain(key: number): VersionChain {
  return { key, values: [], commits: [], lastAssigned: 0 };
}

/** Returns the position of the last version created at or before `commit`, or -1. */
export function positionAsOf({ commits }: VersionChain, commit: number): number {
  let position = commits.length - 1;
  while (position >= 0 && commits[position]! > commit) position--;
  return position;
}

/** Returns the position of the last version whose commit satisfies `isVisible`, or -1. */
export function lastVisiblePosition({ commits }: VersionChain, isVisible: (commit: number) => boolean): number {
  let position = commits.length - 1;
  while (position >= 0 && !isVisible(commits[position]!)) position--;
  return position;
}
