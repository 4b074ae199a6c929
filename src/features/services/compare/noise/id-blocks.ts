import { type ChangedRow, listNewKeys } from '../state/rows.js';
import { listChangedCells } from '../state/states.js';
import type { Repetitions } from './variation.js';

/**
 * An ORM may reserve IDs in blocks, as Hibernate does on MySQL: it raises a counter in a small table from 100 to 150,
 * and then numbers 50 new rows from memory. Only the request that finds the block used up changes the counter, in
 * whichever trial that happens. So such a counter must not be compared.
 *
 * A balance is also a number that grows in a small table. Two signs distinguish the counter from it. Equal serial runs give their
 * new rows different keys near the counter's value, because a restore does not reset the position in memory. And a request changes
 * the counter only in some of its serial runs, never in all.
 */

const MIN_BLOCK_SIZE = 10;
/** The counter, and the name of what it counts. */
const MAX_COLUMNS = 2;

/** `groups` has the rows of the serial runs, grouped by their requests. Returns a function that removes such counters. */
export function learnIdBlocks(groups: readonly Repetitions[]): (rows: ChangedRow[]) => ChangedRow[] {
  return (rows) =>
    [...Map.groupBy(rows, ({ table }) => table)].flatMap(([table, tableRows]) =>
      isIdBlock(table, tableRows, groups) ? [] : tableRows,
    );
}

/** Returns whether `rows`, which are one run's changes to `table`, only raise such a counter. Both signs above must be present. */
function isIdBlock(table: string, rows: readonly ChangedRow[], groups: readonly Repetitions[]): boolean {
  const counter = findRaisedCounter(rows);
  if (counter === undefined) return false;
  const changesTable = (run: readonly ChangedRow[]) => run.some((row) => row.table === table);
  if (groups.some((runs) => runs.length > 1 && runs.every(changesTable))) return false;
  // The member may still be using the previous block. So if the counter goes from 100 to 150, the keys from 50 to 150 are near it.
  const blockSize = counter.after - counter.before;
  const isNearCounter = (key: unknown) => Number(key) >= counter.before - blockSize && Number(key) <= counter.after;
  return groups.some((runs) => {
    const keysByRun = runs.map((run) => listNewKeys(run).filter(isNearCounter).sort().join());
    return !keysByRun.includes('') && new Set(keysByRun).size > 1;
  });
}

/** Returns the old and the new value if `rows` are one update of a small table, which raises one number by a block or more. */
function findRaisedCounter(rows: readonly ChangedRow[]): { before: number; after: number } | undefined {
  const isInSmallTable = ({ source, cells }: ChangedRow) => source.kind === 'table' && cells.length <= MAX_COLUMNS;
  // An update appears as two rows: the old one is removed, and the new one is added.
  if (rows.length !== 2 || !rows.every(isInSmallTable)) return undefined;
  // The removed value has a negative count, and so comes first.
  const cells = listChangedCells(rows).sort((a, b) => a.count - b.count);
  const [before, after] = cells.map(({ value }) => Number(value));
  return cells.length === 2 && after - before >= MIN_BLOCK_SIZE ? { before, after } : undefined;
}
