import type { TrialEvent } from '../../src/history/trials.js';
import { sum } from '../../src/support/numbers.js';
import { type ChangedRow, pathOfCell } from './rows.js';
import { listChangedCells, listChangedPaths, subtractStates, toNetState } from './states.js';

/**
 * Bookkeeping is what changes without any update, such as a heartbeat or an access log. It is not compared. But a read may also
 * write real data, and two reads in a row show the difference: a log grows with each, whereas a cart is created only once.
 */

type RowsOf = (run: TrialEvent) => readonly ChangedRow[];

/** The serial runs of one read, or those without requests. */
export interface RunsWithoutUpdates {
  runs: readonly TrialEvent[];
  /** A run that has sent the read twice. */
  twice?: TrialEvent | undefined;
  /** Whether the read is under test as a writer, because it races with itself. */
  isRaced: boolean;
}

export function learnBookkeeping({ runs, twice, isRaced }: RunsWithoutUpdates, rowsOf: RowsOf): string[] {
  const describe = (run: TrialEvent, path: string) => describeChange(rowsOf(run), path);
  function isData(path: string): boolean {
    const [first, ...others] = runs.map((run) => describe(run, path));
    if (twice !== undefined && describe(twice, path) === first) return true;
    // A counter of views has the same value after each lone read, and a time or a duration has not.
    return isRaced && countAddedRows(rowsOf(runs[0]), path) === 0 && others.every((one) => one === first);
  }
  return runs
    .map((run) => listBookkeeping(run, rowsOf(run)))
    .reduce((a, b) => a.filter((path) => b.includes(path)))
    .filter((path) => !isData(path));
}

/**
 * Returns what a run without updates has changed. A key that a read has added is a cache, which must not become stale. During a
 * long wait real data may expire, so only the tables that grow count then.
 */
export function listBookkeeping({ stage, requests }: TrialEvent, rows: readonly ChangedRow[]): string[] {
  return listChangedPaths(subtractStates(toNetState(rows))).flatMap(({ path, growth, row }) => {
    const isCache = requests.length > 0 && growth > 0 && row.source.kind === 'key';
    return isCache || growth < (stage === 'late' ? 1 : 0) ? [] : path;
  });
}

function countAddedRows(rows: readonly ChangedRow[], table: string): number {
  return sum(rows.map((row) => (row.table === table ? row.sign : 0)));
}

/** Returns how many rows a table has gained, or which values a column has gained and lost. */
function describeChange(rows: readonly ChangedRow[], path: string): string {
  const own = rows.map((row) => ({ ...row, cells: row.cells.filter((cell) => pathOfCell(row, cell) === path) }));
  const values = listChangedCells(own).map(({ count, value }) => JSON.stringify([count, value]));
  return `${countAddedRows(rows, path)} ${values.sort()}`;
}
