import type { Header } from '../../../../history/header.js';
import type { TrialEvent } from '../../../../history/trial-events.js';
import { matchesIgnored } from '../../model/trials.js';
import { type Cell, type ChangedRow, isReplyCell, omitPaths } from './rows.js';

/**
 * Reads the rows that a trial or a serial run has changed. It omits what `compare.ignore` names, and replaces the name of a member
 * by `<member>`, because it does not matter which member has served a request.
 *
 * Keys and calls to stubs are represented as rows too. For example, with `ignore: [users.last_seen_at]`, a changed row of `users`
 * loses that cell, and a cell `handled_by: "api1"` becomes `handled_by: "<member>"`.
 */
export interface RowReader {
  readRows(trial: TrialEvent): ChangedRow[];
  /** Treats other rows in the same way, such as those of replies. */
  normalize(rows: ChangedRow[]): ChangedRow[];
  /** Returns the entries of `compare.ignore` that have matched something so far. */
  listUsedPatterns(): string[];
}

/**
 * `nodes` and `spec.members.others` together are the names that are replaced. `flatten` returns all rows of an observation, which is read
 * once and then cached.
 */
export function createRowReader(
  nodes: Header['nodes'],
  spec: Pick<Header['spec'], 'compare' | 'members'>,
  flatten: (trial: TrialEvent) => ChangedRow[],
): RowReader {
  const { ignore = [] } = spec.compare || {};
  const memberNames = new Set<unknown>([...nodes, ...(spec.members?.others ?? [])]);
  const patternsByPath = new Map<string, string[]>();
  const rowsByTrial = new Map<TrialEvent, ChangedRow[]>();

  function isIgnored(path: string): boolean {
    const patterns = patternsByPath.getOrInsertComputed(path, () =>
      ignore.filter((pattern) => matchesIgnored(pattern, path)),
    );
    return patterns.length > 0;
  }

  function normalizeRow(row: ChangedRow): ChangedRow {
    // The reply of a stub is not compared, so it is dropped here. It is recorded only so that compensations.ts can recognize a later
    // call that undoes this one.
    const cells = row.source.kind === 'call' ? row.cells.filter((cell) => !isReplyCell(cell)) : row.cells;
    const hideMember = (cell: Cell) => (memberNames.has(cell.value) ? { ...cell, value: '<member>' } : cell);
    return { ...row, cells: cells.map(hideMember) };
  }

  const normalize = (rows: ChangedRow[]) => omitPaths(rows, isIgnored).map(normalizeRow);
  return {
    normalize,
    readRows: (trial) => rowsByTrial.getOrInsertComputed(trial, () => normalize(flatten(trial))),
    listUsedPatterns: () => [...new Set([...patternsByPath.values()].flat())],
  };
}
