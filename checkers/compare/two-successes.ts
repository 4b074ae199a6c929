import type { TrialEvent, TrialRequest } from '../../src/history/trials.js';
import { groupByKey } from '../../src/support/collections.js';
import { sum } from '../../src/support/numbers.js';
import { type CellValue, flattenReply, KEY_COLUMN, pathOfCell } from './rows.js';
import type { SerialRuns } from './serial-runs.js';
import { listChangedCells, subtractStates } from './states.js';
import { ID_MASK, VALUE_MASK } from './variation.js';

/**
 * Both requests have succeeded, but each serial run with this state refuses one. Two deletions or cancellations of one row are
 * harmless. It is a bug if they asked for different things, if each got something of its own, if a request spends a number, or
 * if it stores a value that has one owner, such as the holder of a seat.
 */
export function isSurplusHarmful(
  [a, b]: readonly TrialRequest[],
  refusals: readonly TrialRequest[],
  serial: SerialRuns,
): boolean {
  const isTaken = refusals.every(({ outcome }) => outcome !== 'not-found');
  if (a.id !== b.id && isTaken) return true;
  const [first, second] = [a, b].map((one) => listGeneratedValues(one, serial).join());
  if (first !== '' && second !== '' && first !== second) return true;
  const alone = [a, b].flatMap((one) => serial.find([one]));
  return alone.some((run) => changesNumber(run, serial) || (isTaken && storesOwnedValue(run, serial)));
}

const isGenerated = (value: CellValue) => value === VALUE_MASK || String(value).includes(ID_MASK);

function listGeneratedValues(request: TrialRequest, serial: SerialRuns): unknown[] {
  const masked = subtractStates(serial.replyOf(request)).flatMap(({ cells }) => cells);
  const generated = masked.filter(({ value }) => isGenerated(value));
  const { cells } = flattenReply(request.operation, request.reply);
  return cells.flatMap(({ column, value }) => (generated.some((one) => one.column === column) ? value : []));
}

/** Returns the changes of each table in which a run has replaced rows, and has neither added nor removed any. */
function listUpdatedTables(run: TrialEvent, serial: SerialRuns) {
  const tables = groupByKey(subtractStates(serial.stateOf(run)), ({ table }) => table);
  return [...tables.values()].filter((rows) => sum(rows.map(({ sign }) => sign)) === 0);
}

/** Redis stores its numbers as text. */
function changesNumber(run: TrialEvent, serial: SerialRuns): boolean {
  return listUpdatedTables(run, serial).some((rows) =>
    listChangedCells(rows).some(({ value }) => /^-?\d+(?:\.\d+)?$/.test(String(value))),
  );
}

/**
 * All clients share the login of `given`, so both requests write the same name where two users would write different ones.
 */
function storesOwnedValue(run: TrialEvent, serial: SerialRuns): boolean {
  // If a row is added only once, as by an upsert, the second request has overwritten nothing. That does not hold for a key.
  const keys = subtractStates(serial.stateOf(run)).filter(({ source }) => source.kind === 'key');
  const tables = [...groupByKey(keys, ({ table }) => table).values(), ...listUpdatedTables(run, serial)];
  return tables.some((rows) =>
    listChangedCells(rows).some(
      (cell) =>
        cell.count > 0 &&
        cell.column !== KEY_COLUMN &&
        (isGenerated(cell.value) || run.givenColumns?.includes(pathOfCell(rows[0], cell))),
    ),
  );
}
