import { groupByKey } from '../../src/support/collections.js';
import { type ChangedRow, listNewKeys } from './rows.js';
import { listChangedCells } from './states.js';

/**
 * An ORM may reserve IDs in blocks, by raising a counter in a small table, as Hibernate does on MySQL. Only the request that finds
 * the member's block used up does so, in whichever trial that happens. Such a counter is bookkeeping. It shows in two ways: equal
 * serial runs give their new rows different keys near its value, and no requests change it in each of their runs, as they would a
 * balance.
 */

const MIN_BLOCK_SIZE = 10;
/** The counter, and the name of what it counts. */
const MAX_COLUMNS = 2;

/** `repetitions` are the rows of the serial runs, grouped by their requests. Returns a function that removes such counters. */
export function learnIdBlocks(repetitions: readonly (readonly ChangedRow[])[][]): (rows: ChangedRow[]) => ChangedRow[] {
  function isIdBlock(table: string, rows: readonly ChangedRow[]): boolean {
    if (rows.length !== 2 || rows.some(({ source, cells }) => source.kind !== 'table' || cells.length > MAX_COLUMNS))
      return false;
    const cells = listChangedCells(rows).sort((a, b) => a.count - b.count);
    const [before, after] = cells.map(({ value }) => Number(value));
    if (cells.length !== 2 || !(after - before >= MIN_BLOCK_SIZE)) return false;
    // The member's current block may be the one below the counter.
    const isNear = (key: unknown) => Number(key) >= 2 * before - after && Number(key) <= after;
    const hasChanged = (run: readonly ChangedRow[]) => run.some((row) => row.table === table);
    if (repetitions.some((runs) => runs.length > 1 && runs.every(hasChanged))) return false;
    return repetitions.some((runs) => {
      const keys = runs.map((run) => listNewKeys(run).filter(isNear).sort().join());
      return !keys.includes('') && new Set(keys).size > 1;
    });
  }
  return (rows) =>
    [...groupByKey(rows, ({ table }) => table)].flatMap(([table, own]) => (isIdBlock(table, own) ? [] : own));
}
