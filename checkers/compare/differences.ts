import { matchesIgnored, type TrialEvent } from '../../src/history/trials.js';
import { groupByKey } from '../../src/support/collections.js';
import { LINK_TABLE } from './id-links.js';
import { type Cell, type ChangedRow, flattenChanges } from './rows.js';
import { listChangedCells } from './states.js';

/** Removes the harmless rows from the difference between a trial and a serial run. */

export interface Tolerances {
  /** The keys that only reads add. */
  caches: ReadonlySet<string>;
  /** The routes of stubs that serial runs call, even if `compare.ignore` names them. */
  routes: ReadonlySet<string>;
  /** The entries of `compare.repeatable`. */
  repeatable: readonly string[];
}

export function omitHarmlessRows(
  difference: readonly ChangedRow[],
  trial: TrialEvent,
  run: TrialEvent,
  { caches, routes, repeatable }: Tolerances,
): ChangedRow[] {
  const mayRepeat = (route: string) =>
    trial.requests.length === 1 &&
    run.changes.some(({ name }) => name === route) &&
    repeatable.some((pattern) => matchesIgnored(pattern, route));
  const rows = [...groupByKey(difference, ({ table }) => table)].flatMap(([table, own]) => {
    // The next read fills a cache again.
    if (caches.has(table) && own.every(({ sign }) => sign < 0)) return [];
    // The same values are in other rows, and SKIP LOCKED asks for any row that is free.
    if (trial.skipsLocked?.some((name) => isSameTable(name, table)) && listChangedCells(own).length === 0) return [];
    if (own[0].source.kind !== 'call' || own.some(({ sign }) => sign < 0)) return own;
    return mayRepeat(table) ? [] : own.slice(countCompensations(trial, run, table, routes));
  });
  // A link repeats the cells of its rows, so it says nothing new if those differ.
  const plain = rows.filter(({ table }) => !table.startsWith(LINK_TABLE));
  return plain.length > 0 ? plain : rows;
}

/** A statement may name a table with or without its schema, and in any case. */
function isSameTable(a: string, b: string): boolean {
  const [first, second] = [a, b].map((name) => name.split('.').at(-1)!.toLowerCase());
  return first === second;
}

/**
 * A service that loses a race may take its call back, as with a refund. That is a call to the same stub, on a route that no serial
 * run needs. Returns how many calls on `route` were taken back.
 */
function countCompensations(trial: TrialEvent, run: TrialEvent, route: string, routes: ReadonlySet<string>): number {
  const stubOf = (name: string) => name.split(' ', 1)[0];
  const listCalls = ({ changes }: TrialEvent, isWanted: (name: string) => boolean) =>
    flattenChanges(changes.filter(({ kind, name }) => kind === 'call' && isWanted(name)));
  const others = listCalls(trial, (name) => stubOf(name) === stubOf(route) && !routes.has(name));
  const usual = listCalls(run, (name) => name === route).flatMap(({ cells }) => cells);
  // A small ID may equal any stored number by chance, so only the places count in which the serial run keeps one.
  const replied = listValues(usual.filter(isOfReply));
  const places = new Set(listStoredCells(run).flatMap(({ path, value }) => (replied.includes(value) ? path : [])));
  const kept = new Set(listStoredCells(trial).flatMap(({ path, value }) => (places.has(path) ? value : [])));
  const takenBack = listCalls(trial, (name) => name === route).filter((call) =>
    others.some((other) => takesBack(other, call, kept, usual)),
  );
  return Math.min(others.length, takenBack.length);
}

/** Keys that differ only in their IDs have one path. */
function listStoredCells({ changes }: TrialEvent): { path: string; value: string }[] {
  const rows = flattenChanges(changes.filter(({ kind }) => kind !== 'call')).filter(({ sign }) => sign > 0);
  return rows.flatMap(({ table, cells }) =>
    cells.map(({ column, value }) => ({
      path: `${table}.${column}`.replace(/[\w-]*\d[\w-]*/g, '*'),
      value: `${value}`,
    })),
  );
}

const isOfReply = ({ column }: Cell) => /^reply\b/.test(column);
const MIN_IDENTIFIER_LENGTH = 8;

/**
 * The later call must name the first: by an ID from its reply that the service has not `kept`, or by a long value that both have
 * sent. An amount names nothing, but it must agree. Unlike a timestamp or a nonce, an amount is the same in the `usual` call.
 */
function takesBack(later: ChangedRow, call: ChangedRow, kept: ReadonlySet<string>, usual: readonly Cell[]): boolean {
  const [sent, sentLater] = [call, later].map(({ cells }) => cells.filter((cell) => !isOfReply(cell)));
  const [request, named] = [sent, sentLater].map((cells) => listValues(cells).filter((value) => /\d/.test(value)));
  const fromReply = named.filter((value) => !request.includes(value) && listValues(call.cells).includes(value));
  const isNamed =
    fromReply.length > 0
      ? !fromReply.some((value) => kept.has(value))
      : named.some((value) => value.length >= MIN_IDENTIFIER_LENGTH && request.includes(value));
  const amounts = sent.filter((one) => usual.some(({ column, value }) => column === one.column && value === one.value));
  const differs = ({ column, value }: Cell) =>
    amounts.some((one) => one.column === column && Math.abs(Math.abs(Number(one.value)) - Math.abs(Number(value))) > 0);
  return isNamed && !sentLater.some(differs);
}

/** Of a path, only the parts with a digit may be an ID. */
function listValues(cells: readonly Cell[]): string[] {
  return cells.flatMap(({ column, value }) => {
    if (typeof value === 'boolean') return [];
    return column === 'path' ? `${value}`.split(/[/?&=]/).filter((part) => /^(?!v\d+$).*\d/.test(part)) : `${value}`;
  });
}
