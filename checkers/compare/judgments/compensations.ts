import type { TrialEvent } from '../../../src/history/trials.js';
import { type Cell, type ChangedRow, flattenChanges, isReplyCell } from '../state/rows.js';

/**
 * A service that loses a race may undo a call that it has already made to a stub. For example, two requests each send
 * `pay POST /charges` for the last seat, and the loser then sends `pay POST /refunds` with the ID of its charge. The trial has one
 * charge more than the serial run, but the refund compensates for it.
 *
 * A compensation is a call to the same stub, on a route that no serial run uses. It must identify the surplus call, and its amounts
 * must be the same. An alert about the charge may look just like that, so the report has a note that names the route.
 *
 * A route is the stub's name, the method and the path, as above. Each call is represented as a row, whose cells are the fields that
 * the service has sent and those of the stub's reply.
 */

/** Two calls may both send a shorter value by chance. */
const MIN_IDENTIFIER_LENGTH = 8;

/**
 * Returns one compensation for each of a trial's calls on `route` that was undone. `run` is the serial run with which the trial is
 * compared, and `mayCompensate` returns whether the calls on a route may be compensations.
 */
export function listCompensations(
  trial: TrialEvent,
  run: TrialEvent,
  route: string,
  mayCompensate: (route: string) => boolean,
): ChangedRow[] {
  const candidates = listCalls(trial, (name) => stubOf(name) === stubOf(route) && mayCompensate(name));
  const serialCells = listCalls(run, (name) => name === route).flatMap(({ cells }) => cells);
  const idsInUse = findIdsInUse(trial, run, listValues(serialCells.filter(isReplyCell)));
  const undoes = (later: ChangedRow, call: ChangedRow) =>
    identifiesCall(later, call, idsInUse) && hasSameAmounts(later, call, serialCells);
  const calls = listCalls(trial, (name) => name === route);
  const undone = calls.filter((call) => candidates.some((later) => undoes(later, call)));
  const compensations = candidates.filter((later) => calls.some((call) => undoes(later, call)));
  // One refund may match several charges, but it undoes only one.
  return compensations.slice(0, undone.length);
}

function stubOf(route: string): string {
  return route.split(' ', 1)[0];
}

function listCalls({ changes }: TrialEvent, isWanted: (route: string) => boolean): ChangedRow[] {
  return flattenChanges(changes.filter(({ kind, name }) => kind === 'call' && isWanted(name)));
}

/**
 * Returns the IDs from the stub that the trial has stored, such as the charge of the booking that succeeded. A small ID may equal
 * any stored number by chance, so it must be in a column where the serial run has stored one too, such as `bookings.charge_id`.
 */
function findIdsInUse(trial: TrialEvent, run: TrialEvent, serialReplyValues: readonly string[]): Set<string> {
  const serialIds = listStoredCells(run).filter(({ value }) => serialReplyValues.includes(value));
  const idPaths = new Set(serialIds.map(({ path }) => path));
  return new Set(listStoredCells(trial).flatMap(({ path, value }) => (idPaths.has(path) ? value : [])));
}

/** Returns the cells that a run has written to stores. Parts of a path with a digit become `*`, so `cart:7` and `cart:8` match. */
function listStoredCells({ changes }: TrialEvent): { path: string; value: string }[] {
  const rows = flattenChanges(changes.filter(({ kind }) => kind !== 'call')).filter(({ sign }) => sign > 0);
  return rows.flatMap(({ table, cells }) =>
    cells.map(({ column, value }) => ({
      path: `${table}.${column}`.replace(/[\w-]*\d[\w-]*/g, '*'),
      value: `${value}`,
    })),
  );
}

/**
 * Returns whether `later` (the refund) refers to `call` (the charge): by an ID from the reply to `call`, or else by a long value
 * that both have sent. The ID must not be in use, because the service would then have refunded the winner's charge.
 */
function identifiesCall(later: ChangedRow, call: ChangedRow, idsInUse: ReadonlySet<string>): boolean {
  const listSentIds = (row: ChangedRow) => listValues(listSentCells(row)).filter((value) => /\d/.test(value));
  const sentFirst = listSentIds(call);
  const sentLater = listSentIds(later);
  const fromReply = sentLater.filter((value) => !sentFirst.includes(value) && listValues(call.cells).includes(value));
  if (fromReply.length > 0) return !fromReply.some((value) => idsInUse.has(value));
  return sentLater.some((value) => value.length >= MIN_IDENTIFIER_LENGTH && sentFirst.includes(value));
}

/**
 * Returns whether `later` contradicts no amount of `call`. An amount is a number that the serial run has sent too, unlike a timestamp
 * or a nonce. A refund may negate it or omit it.
 */
function hasSameAmounts(later: ChangedRow, call: ChangedRow, serialCells: readonly Cell[]): boolean {
  const isInSerialRun = (cell: Cell) =>
    serialCells.some(({ column, value }) => column === cell.column && value === cell.value);
  const amounts = listSentCells(call).filter(isInSerialRun);
  const magnitudeOf = ({ value }: Cell) => Math.abs(Number(value));
  // The difference is NaN for a text, which therefore never counts as different.
  const differs = (cell: Cell) =>
    amounts.some((amount) => amount.column === cell.column && Math.abs(magnitudeOf(amount) - magnitudeOf(cell)) > 0);
  return !listSentCells(later).some(differs);
}

function listSentCells({ cells }: ChangedRow): Cell[] {
  return cells.filter((cell) => !isReplyCell(cell));
}

/** Returns the values that may be IDs. In a URL's path, those are the parts with a digit, except a version such as `v1`. */
function listValues(cells: readonly Cell[]): string[] {
  return cells.flatMap(({ column, value }) => {
    if (typeof value === 'boolean') return [];
    return column === 'path' ? `${value}`.split(/[/?&=]/).filter((part) => /^(?!v\d+$).*\d/.test(part)) : `${value}`;
  });
}
