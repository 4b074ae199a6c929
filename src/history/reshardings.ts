import type { History } from './history.js';

/** A `move` or `reshard` that the harness performed. */
export interface RecordedResharding {
  /** The `planned` event. A `move` has none. Its body is the plan, with the moves and the cuts before and after. */
  planned?: number;
  /** The `resharded` event and its counts of accounts. Absent if the plan was only printed, or the run ended first. */
  end?: { row: number; moved: number; unmoved: number };
}

/** Returns a run's reshardings in order. They never overlap. */
export function findReshardings(history: History): RecordedResharding[] {
  const planned = history.kindOf('run', 'planned');
  const resharded = history.kindOf('run', 'resharded');
  const found: RecordedResharding[] = [];
  for (let row = 0; row < history.length; row++) {
    if (history.kind[row] === planned) found.push({ planned: row });
    if (history.kind[row] !== resharded) continue;
    const { moved, unmoved, plan } = history.body(row);
    if (plan === undefined || found.length === 0) found.push({});
    found.at(-1)!.end = { row, moved: Number(moved), unmoved: Number(unmoved) };
  }
  return found;
}
