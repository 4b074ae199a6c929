import type { TrialEvent } from '../../../../history/trial-events.js';
import { isRaceTrial, matchesIgnored } from '../../model/trials.js';
import { LINK_TABLE } from '../noise/id-links.js';
import type { ChangedRow } from '../state/rows.js';
import { listChangedCells, listRowsOfState, type NetState, toNetState } from '../state/states.js';
import { listCompensations } from './compensations.js';

/**
 * Removes the harmless rows from the difference between a trial and a serial run. A correct service may differ in these
 * ways:
 *
 * - A cache entry is missing. The next read adds it again.
 * - A statement with SKIP LOCKED has taken another free row, such as seat 2 instead of seat 1.
 * - A fault has repeated a call to a stub, and `compare.repeatable` allows that.
 * - A surplus call to a stub was undone by a later call, as a charge is by a refund.
 * - A start has appended its own rows to a log of the requests.
 * - Two rows have different correlation IDs, because two attempts wrote them. Their link is *weak*: the ID is the key of neither.
 *
 * Keys and calls are represented as rows too. Their `table` is the pattern of the key, such as `cart:*`, or the route of the call,
 * such as `pay POST /charges`.
 */

export interface Tolerances {
  /** The keys that only reads add. */
  caches: ReadonlySet<string>;
  /** Returns whether a call on this route may undo another call. */
  mayCompensate(route: string): boolean;
  /** The entries of `compare.repeatable`. */
  repeatable: readonly string[];
  /** The result of `listStartRows`. */
  startRows: NetState;
}

/**
 * Returns the rows that a restart without a request has appended to tables to which the serial runs only append too, such as a log of cache
 * invalidations. A row that a serial run writes as well is no part of that, because the start may be repeating a request's work.
 */
export function listStartRows(restarts: readonly NetState[], serialRuns: readonly NetState[]): NetState {
  const removed = [...restarts, ...serialRuns].flatMap(listRowsOfState).filter(({ sign }) => sign < 0);
  const isOwnEntry = (text: string, { table, source }: ChangedRow) =>
    source.kind !== 'call' &&
    !removed.some((row) => row.table === table) &&
    !serialRuns.some((state) => state.has(text));
  return new Map(restarts.flatMap((state) => [...state].filter(([text, { row }]) => isOwnEntry(text, row))));
}

/**
 * Returns the rows of `difference` that count against the trial. A row has the sign 1 if only `trial` has it, and -1 if only the
 * serial `run` has it.
 */
export function omitHarmlessRows(
  difference: readonly ChangedRow[],
  trial: TrialEvent,
  run: TrialEvent,
  { caches, mayCompensate, repeatable, startRows }: Tolerances,
): ChangedRow[] {
  // Only a fault excuses a repeated call. The serial run must have called the route too, because the trial's call would
  // otherwise be no repetition.
  const mayRepeat = (route: string) =>
    !isRaceTrial(trial) &&
    run.changes.some(({ name }) => name === route) &&
    repeatable.some((pattern) => matchesIgnored(pattern, route));
  const unexplained = omitStartRows(difference, startRows);
  const rows = [...Map.groupBy(unexplained, ({ table }) => table)].flatMap(([table, tableRows]) => {
    if (caches.has(table) && tableRows.every(({ sign }) => sign < 0)) return [];
    // `skipsLocked` lists the tables that the trial has read with SKIP LOCKED.
    const skipsLockedRows = trial.skipsLocked?.some((name) => isSameTable(name, table));
    // If no cell has changed on balance, the same values are merely in other rows.
    if (skipsLockedRows && listChangedCells(tableRows).length === 0) return [];
    const areSurplusCalls = tableRows[0].source.kind === 'call' && !tableRows.some(({ sign }) => sign < 0);
    if (!areSurplusCalls) return tableRows;
    // Each compensation excuses one surplus call.
    return mayRepeat(table) ? [] : tableRows.slice(listCompensations(trial, run, table, mayCompensate).length);
  });
  // Link rows are made up by id-links.ts, to record which rows share a generated ID. They repeat the cells of real rows, so they are
  // returned only if no real row differs.
  const realRows = rows.filter(({ table }) => !table.startsWith(LINK_TABLE));
  if (realRows.length > 0) return realRows;
  // After a fault, or once a request has been sent again, two attempts may have written the rows, each with its own correlation ID.
  const mayHaveTwoAttempts = !isRaceTrial(trial) || trial.stage === 'resent';
  return rows.filter(({ isWeakLink }) => !(isWeakLink && mayHaveTwoAttempts));
}

/** Each row of a start excuses one surplus row. */
function omitStartRows(difference: readonly ChangedRow[], startRows: NetState): readonly ChangedRow[] {
  if (startRows.size === 0) return difference;
  return [...toNetState(difference)].flatMap(([text, { row, count }]) => {
    const length = count > 0 ? Math.max(0, count - (startRows.get(text)?.count ?? 0)) : -count;
    return Array.from({ length }, () => ({ ...row, sign: Math.sign(count) }));
  });
}

/** A statement may name a table with or without its schema, and in any case. */
export function isSameTable(a: string, b: string): boolean {
  const [first, second] = [a, b].map((name) => name.split('.').at(-1)!.toLowerCase());
  return first === second;
}
