import type { Header } from '../../src/history/header.js';
import { matchesIgnored, type TrialEvent } from '../../src/history/trials.js';
import { getOrCreate } from '../../src/support/collections.js';
import { type Cell, type ChangedRow, flattenChanges, isReplyCell, omitPaths } from './rows.js';

/**
 * Reads the rows that a trial or a serial run has changed. It omits what `compare.ignore` names, and replaces the name of a member
 * by `<member>`, because it does not matter which member has served a request.
 */
export interface RowReader {
  readRows(trial: TrialEvent): ChangedRow[];
  /** Returns the entries of `compare.ignore` that have matched something so far. */
  listUsedPatterns(): string[];
}

export function createRowReader(nodes: Header['nodes'], spec: Pick<Header['spec'], 'compare' | 'members'>): RowReader {
  const { ignore = [] } = spec.compare || {};
  const memberNames = new Set<unknown>([...nodes, ...(spec.members?.others ?? [])]);
  const patternsByPath = new Map<string, string[]>();
  const rowsByTrial = new Map<TrialEvent, ChangedRow[]>();

  function isIgnored(path: string): boolean {
    const patterns = getOrCreate(patternsByPath, path, () => ignore.filter((pattern) => matchesIgnored(pattern, path)));
    return patterns.length > 0;
  }

  function normalizeRow(row: ChangedRow): ChangedRow {
    // The reply of a stub is recorded only to recognize a later call that undoes this one. See differences.ts.
    const cells = row.source.kind === 'call' ? row.cells.filter((cell) => !isReplyCell(cell)) : row.cells;
    const hideMember = (cell: Cell) => (memberNames.has(cell.value) ? { ...cell, value: '<member>' } : cell);
    return { ...row, cells: cells.map(hideMember) };
  }

  return {
    readRows: (trial) =>
      getOrCreate(rowsByTrial, trial, () => omitPaths(flattenChanges(trial.changes), isIgnored).map(normalizeRow)),
    listUsedPatterns: () => [...new Set([...patternsByPath.values()].flat())],
  };
}
