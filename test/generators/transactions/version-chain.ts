/** What a key went through in a simulated database: its versions in their order. */
export interface VersionChain {
  readonly key: number;
  /** Values; of a versioned key the version's number. */
  readonly values: number[];
  /** Which commit made each, ascending. */
  readonly commits: number[];
  /** The last value that a write of the key was given. */
  lastAssigned: number;
}

export function createVersionChain(key: number): VersionChain {
  return { key, values: [], commits: [], lastAssigned: 0 };
}

/** Place of the last version that a commit up to `commit` made; -1: there was none. */
export function positionAsOf({ commits }: VersionChain, commit: number): number {
  let position = commits.length - 1;
  while (position >= 0 && commits[position]! > commit) position--;
  return position;
}

/** Place of the last version whose commit satisfies `isSeen`; -1: there is none. */
export function lastVisiblePosition({ commits }: VersionChain, isVisible: (commit: number) => boolean): number {
  let position = commits.length - 1;
  while (position >= 0 && !isVisible(commits[position]!)) position--;
  return position;
}
