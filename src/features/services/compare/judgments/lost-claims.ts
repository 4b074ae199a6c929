import type { TrialEvent } from '../../../../history/trial-events.js';
import { matchesIgnored } from '../../model/trials.js';
import { type ChangedRow, nameKeyTable } from '../state/rows.js';
import { listRowsOfState, type NetState, subtractStates } from '../state/states.js';
import { isSameTable } from './differences.js';

/**
 * A job claims its work with a conditional write, such as `UPDATE orders SET state = 'shipped' WHERE state = 'new'`. If a cancellation
 * comes first, that write changes nothing, and the job must notice. One that makes all of its usual further writes has acted on a claim
 * that it did not get, so the early run that shows this is no model for a trial.
 *
 * The engine reads the lost claim and the further writes from the traffic, and records them as `overtakes.lostClaim`. This file decides
 * whether those writes matter. They do not if their data is not compared, or if the job has stored other values, such as `skipped`.
 */

/** Returns the tables that the job of an early run has written as if it had its claim. `usual` is the state of its request alone. */
export function listUnclaimedTables(early: TrialEvent, state: NetState, usual: NetState): string[] {
  const { writes = [] } = early.requests[1]?.overtakes?.lostClaim ?? {};
  const isWritten = (row: ChangedRow) => writes.some((name) => isRowOf(name, row));
  const usualRows = listRowsOfState(usual).filter(isWritten);
  const tables = [...new Set(usualRows.map(({ table }) => table))];
  // The request may have changed an existing row too, so only inserted rows must have their usual values.
  const isOnlyInserted = (table: string) => usualRows.every((row) => row.table !== table || row.sign > 0);
  const lacksUsualRow = subtractStates(state, usual).some(
    ({ table, sign }) => sign < 0 && tables.includes(table) && isOnlyInserted(table),
  );
  const changed = listRowsOfState(state).map(({ table }) => table);
  return lacksUsualRow ? [] : tables.filter((table) => changed.includes(table));
}

/** `name` is a table, a key or the route of a stub, as the traffic has it. */
function isRowOf(name: string, { table, source }: ChangedRow): boolean {
  // Either side may have recognized an ID in a key that the other has not, and replaced it by `*`.
  if (source.kind === 'key') return matchesIgnored(table, name) || matchesIgnored(nameKeyTable(name), source.name);
  return source.kind === 'call' ? name === table : isSameTable(name, table);
}
