import type { TrialEvent } from '../../../../history/trial-events.js';
import { isRaceTrial } from '../../model/trials.js';
import { readAmount } from '../noise/words.js';
import { type Cell, type ChangedRow, flattenChanges, isReplyCell } from '../state/rows.js';

/**
 * A service that loses a race may undo a call that it has already made to a stub. For example, two requests each send
 * `pay POST /charges` for the last seat, and the loser then sends `pay POST /refunds` with the ID of its charge. The trial has one
 * charge more than the serial run, but the refund compensates for it.
 *
 * A compensation is a call to the same stub, on a route that no serial run uses. It must identify the surplus call, and its amounts
 * must be the same. An alert about the charge may look just like that, so the report has a note that names the route.
 *
 * A call on such a route may also refer to a call that is not surplus. The service has then probably refunded the only charge, so the
 * call is *needless* and counts against the trial. Any other call on such a route, such as a request for a new token, only gets a note.
 *
 * So there are two tests. `identifiesCall` decides whether a later call excuses a surplus one, and `refersToCall` whether it may be needless.
 * A constant such as a client's ID may excuse a call, but must not accuse one. After the charge `{order: 'order-123', amount: 5}`, whose
 * reply has the ID `ch_7`:
 *
 *   The later call sends                Excuses a surplus charge   Is needless without one
 *   {charge: 'ch_7'}                    yes                        yes
 *   {order: 'order-123', amount: 5}     yes                        yes
 *   {order: 'order-123', why: 'late'}   yes                        only if each run has another order
 *   {amount: 5}                         no                         yes
 *   {level: 'low'}                      no                         no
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
  const exact = matchCompensations(trial, run, route, mayCompensate).filter(({ wrongAmount }) => !wrongAmount);
  const undone = new Set(exact.map(({ call }) => call));
  // One refund may match several charges, but it undoes only one.
  return [...new Set(exact.map(({ later }) => later))].slice(0, undone.size);
}

/** Returns the calls that would be compensations if their amounts were right. A report blames these, and not the surplus call. */
export function listWrongCompensations(...args: Parameters<typeof listCompensations>): Required<CompensationMatch>[] {
  const matches = matchCompensations(...args);
  return [...Map.groupBy(matches, ({ later }) => later).values()].flatMap((own) =>
    own.every(({ wrongAmount }) => wrongAmount) ? [own[0] as Required<CompensationMatch>] : [],
  );
}

/** A call, and a later one that identifies it. */
interface CompensationMatch {
  call: ChangedRow;
  later: ChangedRow;
  /** The first field in which they contradict each other. */
  wrongAmount?: { sent: Cell; expected: Cell };
}

function matchCompensations(
  ...[trial, run, route, mayCompensate]: Parameters<typeof listCompensations>
): CompensationMatch[] {
  const candidates = listCalls(trial, (name) => stubOf(name) === stubOf(route) && mayCompensate(name));
  const serialCells = listCalls(run, (name) => name === route).flatMap(({ cells }) => cells);
  const idsInUse = findIdsInUse(trial, run, listValues(serialCells.filter(isReplyCell)));
  const calls = listCalls(trial, (name) => name === route);
  return candidates.flatMap((later) =>
    calls
      .filter((call) => identifiesCall(later, call, serialCells, idsInUse))
      .map((call) => {
        const [wrongAmount] = listWrongAmounts(later, call, serialCells);
        return { call, later, ...(wrongAmount && { wrongAmount }) };
      }),
  );
}

/**
 * Returns the calls on `unexpectedRoutes` that refer to another call of the trial, beyond one for each surplus call. `difference` has
 * the rows that only the trial has with the sign 1.
 */
export function listNeedlessCompensations(
  trial: TrialEvent,
  run: TrialEvent,
  difference: readonly ChangedRow[],
  unexpectedRoutes: readonly string[],
): ChangedRow[] {
  return unexpectedRoutes.flatMap((route) => {
    const isUsual = (name: string) => stubOf(name) === stubOf(route) && !unexpectedRoutes.includes(name);
    const calls = listCalls(trial, isUsual);
    const serialCells = listCalls(run, isUsual).flatMap(({ cells }) => cells);
    const referring = listCalls(trial, (name) => name === route)
      .filter((later) => calls.some((call) => refersToCall(later, call, serialCells, isRaceTrial(trial))))
      .map((later) => ({ ...later, cells: listSentCells(later) }));
    // The service may have sent one refund twice.
    const distinct = [...new Map(referring.map((later) => [JSON.stringify(later.cells), later])).values()];
    const surplus = difference.filter(
      ({ table, source, sign }) => source.kind === 'call' && isUsual(table) && sign > 0,
    );
    const countsByRoute = Array.from(Map.groupBy(surplus, ({ table }) => table).values(), ({ length }) => length);
    // One refund may undo one surplus call on each route, so the largest surplus is the number of justified refunds.
    const justifiedCount = Math.max(0, ...countsByRoute);
    return distinct.slice(justifiedCount);
  });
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

/** Returns what `later` (the refund) has in common with `call` (the charge). */
function findCommonValues(later: ChangedRow, call: ChangedRow, serialCells: readonly Cell[]) {
  const isNew = (value: string) => !listValues(serialCells).includes(value);
  // A constant without a digit, such as a currency or a status, identifies nothing.
  const listSentIds = (row: ChangedRow) =>
    listValues(listSentCells(row)).filter((value) => /\d/.test(value) || isNew(value));
  const sentFirst = listSentIds(call);
  const sentLater = listSentIds(later);
  const fields = listSentCells(later).filter(({ column }) => column !== 'path');
  const isShared = (cell: Cell) =>
    call.cells.some(({ column, value }) => column === cell.column && value === cell.value);
  const longValues = sentLater.filter((value) => value.length >= MIN_IDENTIFIER_LENGTH && sentFirst.includes(value));
  return {
    /** The IDs from the reply to `call` that `later` has sent. */
    fromReply: sentLater.filter((value) => !sentFirst.includes(value) && listValues(call.cells).includes(value)),
    sharesLongValue: longValues.length > 0,
    sharesGeneratedValue: longValues.some(isNew),
    sharedFields: fields.filter(isShared),
    hasOtherFields: !fields.every(isShared),
  };
}

/**
 * Returns whether `later` names `call` well enough to excuse it: by an ID from its reply, by a long value, or by repeating several of its
 * fields and nothing else. The ID must not be in use, because the service would then have refunded the winner's charge.
 */
function identifiesCall(
  later: ChangedRow,
  call: ChangedRow,
  serialCells: readonly Cell[],
  idsInUse: ReadonlySet<string>,
): boolean {
  const { fromReply, sharesLongValue, sharedFields, hasOtherFields } = findCommonValues(later, call, serialCells);
  if (fromReply.length > 0) return !fromReply.some((value) => idsInUse.has(value));
  return sharesLongValue || (sharedFields.length > 1 && !hasOtherFields);
}

/**
 * Returns whether `later` is about `call`: it sends an ID from the reply, shares a generated value, or repeats fields. One repeated field
 * suffices if `later` has no others. After a fault, one must be a number, because a request for a new token repeats the credentials too.
 */
function refersToCall(later: ChangedRow, call: ChangedRow, serialCells: readonly Cell[], isRace: boolean): boolean {
  const { fromReply, sharesGeneratedValue, sharedFields, hasOtherFields } = findCommonValues(later, call, serialCells);
  const repeatsEnoughFields = sharedFields.length > (hasOtherFields ? 1 : 0);
  const sharesNumber = sharedFields.some(isAmount);
  return fromReply.length > 0 || sharesGeneratedValue || (repeatsEnoughFields && (isRace || sharesNumber));
}

/**
 * Returns the amounts of `call` that `later` contradicts. An amount is a number that the serial run has sent too, unlike a timestamp
 * or a nonce. A refund may negate it or omit it.
 */
function listWrongAmounts(later: ChangedRow, call: ChangedRow, serialCells: readonly Cell[]) {
  const isInSerialRun = (cell: Cell) =>
    serialCells.some(({ column, value }) => column === cell.column && value === cell.value);
  const amounts = listSentCells(call).filter((cell) => isAmount(cell) && isInSerialRun(cell));
  const magnitudeOf = ({ value }: Cell) => Math.abs(readAmount(value)!);
  // `CHG01` looks like `EUR25`, so only amounts with the same unit can contradict each other.
  const unitOf = ({ value }: Cell) => String(value).replace(/\P{L}/gu, '');
  const areComparable = (a: Cell, b: Cell) => a.column === b.column && unitOf(a) === unitOf(b);
  return listSentCells(later)
    .filter(isAmount)
    .flatMap((sent) => {
      const expected = amounts.find((one) => areComparable(one, sent) && magnitudeOf(one) !== magnitudeOf(sent));
      return expected ? { sent, expected } : [];
    });
}

/** Such as 25, `-$1,010.00`, `EUR 25` or `25 points`, but not `order-17`. */
function isAmount({ value }: Cell): boolean {
  return /^[-+]?(?:\p{Sc}|[A-Z]{3} ?)?[-+]?\d[\d.,' ]*(?:\p{Sc}|\p{L}*)$/u.test(String(value));
}

function listSentCells({ cells }: ChangedRow): Cell[] {
  return cells.filter((cell) => !isReplyCell(cell));
}

/** Returns the values that may be IDs. In a URL's path, those are all parts except a version such as `v1`. */
function listValues(cells: readonly Cell[]): string[] {
  return cells.flatMap(({ column, value }) => {
    if (typeof value === 'boolean') return [];
    return column === 'path' ? `${value}`.split(/[/?&=]/).filter((part) => !/^(?:v\d+)?$/.test(part)) : `${value}`;
  });
}
