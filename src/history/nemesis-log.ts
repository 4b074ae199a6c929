import type { History } from './history.js';

/** An entry of Jepsen's nemesis in an imported log. It has no event, because no checker reads it. */
export interface NemesisEntry {
  /** The `:f`, without its colon. */
  f: string;
  value: unknown;
  /** The number of events that precede the entry. */
  row: number;
  /** NaN if the entry has no `:time`. */
  time: number;
}

/** Attaches a function that reads the entries. It runs at most once, and only if a report asks for them. */
export function setNemesisLog({ readings }: History, read: () => NemesisEntry[]): void {
  let entries: NemesisEntry[] | undefined;
  readings.set(nemesisLogOf, () => (entries ??= read()));
}

/** Returns the entries in the order of the log. */
export function nemesisLogOf({ readings }: History): readonly NemesisEntry[] {
  return (readings.get(nemesisLogOf) as (() => NemesisEntry[]) | undefined)?.() ?? [];
}
