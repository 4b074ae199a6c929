import type { StateDifference } from '../../../../checkers/base/violation-details.js';
import { ADAPTER_NAME } from '../../../history/event.js';
import type { TrafficExchange } from '../../../history/exchange.js';
import type { ReadRating } from '../../clusters/report/traffic/contested-reads.js';
import type { WireCall } from '../../clusters/report/traffic/tasks.js';
import { listResources, readWholeRequest, stripMemberNumber } from '../../clusters/report/traffic/wire-text.js';
import { serverKindOf } from '../../clusters/traffic/protocols.js';
import { LINK_TABLE } from '../compare/noise/id-links.js';
import { matchesIgnored } from '../model/trials.js';
import type { TrialSender } from './trial-owners.js';

/**
 * Finds the statements that explain why a trial's state differs from a serial run. The cause of a wrong cell is its
 * last write, the write that this has overwritten, and what their requests had read before. For a lost update, those
 * are two `SELECT balance` and two `UPDATE accounts SET balance`. The wrong value may also stem from another table, so the
 * contested reads before those writes are part of the cause too. See contested-reads.ts.
 *
 * An ORM buries them among dozens of other statements, often on the same table, and a statement's text does not always
 * show which row or column it changes. So the candidates are narrowed by one test after another, such as for the row
 * and for the column, and a test that no candidate passes is skipped.
 */

/** Why a statement is shown. */
export interface CauseMark {
  /** 0 for the statements that are always shown, and higher for those of further differences. */
  rank: number;
  note?: string;
}

const MAX_EXPLAINED_DIFFERENCES = 3;
const MAX_READ_SOURCES = 3;
/** Matches the made-up table of a reference between rows, such as `links of lines.order_id`. */
const LINKS = new RegExp(`^${LINK_TABLE}(?<table>.+)\\.(?<column>[^.]+)$`);
/** Matches the made-up table of the calls to a stub, such as `mail POST /send`. */
const STUB_CALL = /^(?<group>\S+) (?<call>[A-Z]+ \/.*)$/;

/** Whether a request reads or writes the table, key or stream of a difference, or is one of the calls that it counts. */
export function touchesTable(exchange: TrafficExchange, difference: string): boolean {
  const { protocol, from, to, request, message, resources = [] } = exchange;
  const table = LINKS.exec(difference)?.groups?.table ?? difference;
  const stub = STUB_CALL.exec(table)?.groups;
  if (stub !== undefined) {
    const isStub = from !== ADAPTER_NAME && [to, stripMemberNumber(to), to.slice(0, -1)].includes(stub.group);
    return isStub && message === stub.call;
  }
  if (serverKindOf(protocol) !== 'database') return resources.some((name) => matchesIgnored(table, name));
  // A store names a table with its schema, and a statement may write it in any case.
  const name = table.slice(table.lastIndexOf('.') + 1).toLowerCase();
  if (resources.some((one) => one.toLowerCase() === name)) return true;
  // The decoder reports only the name that follows a keyword, unlike in `UPDATE IGNORE a, b SET`.
  return hasWord(/^(?:UPDATE|INSERT|REPLACE|TRUNCATE)\b(.*?)(?: SET | VALUES?\b|\(|$)/i.exec(request)?.[1] ?? '', name);
}

type Owners = ReadonlyMap<WireCall, TrialSender>;
type CallTest = (call: WireCall) => boolean;

/** `calls` are those of one run, in the order in which they took effect. `observed` are those of the reads that followed it. */
export function findCauseStatements(
  calls: readonly WireCall[],
  differences: readonly StateDifference[],
  owners: Owners,
  observed: readonly WireCall[],
  rateRead: ReadRating,
): Map<WireCall, CauseMark> {
  const statements = calls.filter(({ exchange }) => exchange.from !== ADAPTER_NAME && exchange.role !== 'transaction');
  const writes = statements.filter(({ exchange }) => exchange.role !== 'read' && exchange.role !== 'housekeeping');
  const marks = new Map<WireCall, CauseMark>();
  const mark = (call: WireCall | undefined, cause: CauseMark) => call && !marks.has(call) && marks.set(call, cause);
  /** These are marked last, because they may also be the very cause of another difference. */
  const furtherReads: (readonly [WireCall, CauseMark])[] = [];
  function finish(): Map<WireCall, CauseMark> {
    for (const [read, cause] of furtherReads) mark(read, cause);
    return marks;
  }

  /** Marks the last of `candidates`, the one that it has overwritten, and the reads before each that pass `readTests`. */
  function markWrites(
    candidates: readonly WireCall[],
    readTests: readonly CallTest[],
    rank: number,
    note?: string,
  ): void {
    const last = candidates.at(-1);
    if (last === undefined) return;
    const previous = narrow(candidates.slice(0, -1), [(call) => mayServeOtherRequest(call, last, owners)]).at(-1);
    mark(last, { rank, ...(note && { note }) });
    mark(previous, { rank });
    for (const write of previous ? [previous, last] : [last]) {
      const { likeliest, others } = findReadsBefore(write, statements, readTests, owners, rateRead);
      for (const read of likeliest) mark(read, { rank });
      furtherReads.push(...others.map((read) => [read, { rank: rank + 1 }] as const));
    }
  }

  const firstOfEachTable = [...Map.groupBy(differences, ({ table }) => table).values()].map(([first]) => first);
  const unwrittenTables: string[] = [];
  for (const [i, difference] of firstOfEachTable.slice(0, MAX_EXPLAINED_DIFFERENCES).entries()) {
    const { table } = difference;
    const link = LINKS.exec(table)?.groups;
    const realTable = link?.table ?? table;
    const column = link?.column ?? difference.column;
    const isOfTable = ({ exchange }: WireCall) => touchesTable(exchange, table);
    const isOfRow = createRowTest(difference);
    const isOfCell = ({ exchange }: WireCall) => mayWriteCell(readWholeRequest(exchange), column, difference);
    const isTarget = ({ exchange }: WireCall) => !isOnlySelectedFrom(readWholeRequest(exchange), realTable);
    const isStubCall = STUB_CALL.test(table);
    const onTable = (isStubCall ? statements : writes).filter(isOfTable);
    const chosen = isStubCall ? onTable : narrow(onTable, [isTarget, hasEffect, isOfRow, isOfCell]);
    const hasColumns = column !== undefined && serverKindOf(onTable[0]?.exchange.protocol ?? '') === 'database';
    const note = isStubCall ? 'last such call' : `last write of ${hasColumns ? `${realTable}.${column}` : realTable}`;
    markWrites(chosen, [isOfTable, isOfRow], marks.size === 0 ? 0 : i, chosen.some(hasEffect) ? note : undefined);
    if (onTable.length === 0 && !table.startsWith('reply of ')) unwrittenTables.push(realTable);
  }
  if (marks.size > 0) return finish();

  // No write names a table that differs. The write may be missing, or be that of a trigger, a cascade or a procedure. Or only a
  // reply is wrong, or a statement has failed. So the last writes of any related data are shown.
  const failed = differences.length > 0 ? undefined : statements.find(({ exchange }) => exchange.outcome === 'error');
  const isObserved = (call: WireCall) => unwrittenTables.length === 0 && observed.some(sharesResourceWith(call));
  const related = narrow(writes, failed ? [sharesResourceWith(failed)] : [hasEffect, isObserved]);
  const note =
    unwrittenTables.length > 0 ? `last write of any data, as no write names ${unwrittenTables[0]}` : undefined;
  mark(failed, { rank: 0 });
  markWrites(related, related.slice(-1).map(sharesResourceWith), 0, note);
  // A deadlock takes two writes of each request.
  if (failed) for (const write of related.slice(-4)) mark(write, { rank: 0 });
  return finish();
}

function mayServeOtherRequest(call: WireCall, other: WireCall, owners: Owners): boolean {
  const hasSameOwner = owners.has(call) && owners.get(call) === owners.get(other);
  const isInSameTransaction = call.transaction !== undefined && call.transaction === other.transaction;
  return !hasSameOwner && !isInSameTransaction;
}

/**
 * Returns the reads on which a write may be based. Each source of data gives its last read, or the last two if the last may be the
 * other request's. The `likeliest` source is the most contested one, and among equals the data that passes `tests`.
 */
function findReadsBefore(
  write: WireCall,
  statements: readonly WireCall[],
  tests: readonly CallTest[],
  owners: Owners,
  rateRead: ReadRating,
): { likeliest: WireCall[]; others: WireCall[] } {
  const owner = owners.get(write);
  const areBothInTransactions = (read: WireCall) => read.transaction !== undefined && write.transaction !== undefined;

  function mayServeSameRequest(read: WireCall): boolean {
    if (owners.has(read)) return owner === undefined || owners.get(read) === owner;
    return !areBothInTransactions(read) || read.transaction === write.transaction;
  }

  const earlier = statements.slice(0, statements.indexOf(write));
  const reads = earlier.filter((call) => call.exchange.role === 'read' && mayServeSameRequest(call));
  const isOfSender = ({ exchange }: WireCall) => exchange.from === write.exchange.from;

  function chooseLast(candidates: readonly WireCall[]): WireCall[] {
    const last = candidates.at(-1)!;
    const isCertain = (owner !== undefined && owners.has(last)) || areBothInTransactions(last);
    return isCertain ? [last] : candidates.slice(-2);
  }

  const [isOfData = () => false] = tests;
  const ofData = narrow(reads.filter(isOfData), [...tests, isOfSender]);
  const contested = reads.filter((read) => !isOfData(read) && isOfSender(read) && rateRead(read) > 0);
  const bySource = Map.groupBy(contested.toReversed(), ({ exchange }) => listResources(exchange).join());
  const rate = (source: readonly WireCall[]) => Math.max(...source.map(rateRead));
  const ofOtherData = Array.from(bySource.values(), (source) =>
    narrow(source.toReversed(), [(read) => rateRead(read) === rate(source)]),
  );
  const [likeliest = [], ...others] = [ofData, ...ofOtherData]
    .filter(({ length }) => length > 0)
    .sort((a, b) => rate(b) - rate(a))
    .slice(0, MAX_READ_SOURCES)
    .map(chooseLast);
  return { likeliest, others: others.flat() };
}

function sharesResourceWith(other: WireCall): CallTest {
  return (call) => call.exchange.resources?.some((name) => other.exchange.resources?.includes(name)) === true;
}

/** Filters by each test in turn, but skips a test that would leave nothing. */
function narrow(calls: readonly WireCall[], tests: readonly CallTest[]): readonly WireCall[] {
  return tests.reduce((rest, test) => (rest.some(test) ? rest.filter(test) : rest), calls);
}

function hasEffect({ exchange: { outcome, changedRows, arrival }, transaction }: WireCall): boolean {
  const end = transaction?.at(-1)?.exchange;
  const isUndone =
    end && (end.transaction !== 'end' || /^(?:ROLLBACK|ABORT|DISCARD)/i.test(end.request) || end.reply === 'ROLLBACK');
  return outcome !== 'error' && arrival !== undefined && changedRows !== 0 && !isUndone;
}

/** The row of a difference is a key such as `cart:7, field hat`, or a primary key such as `id 7`. A masked ID matches any. */
function createRowTest({ table, row = '' }: StateDifference): CallTest {
  const parts = row.split(', ').filter((part) => part !== '' && !/<\w+>|…/.test(part));
  return ({ exchange }) => {
    if (serverKindOf(exchange.protocol) !== 'database')
      return !matchesIgnored(table, parts[0] ?? '') || exchange.resources?.includes(parts[0]) === true;
    const text = readWholeRequest(exchange).replace(/["`']/g, '');
    const condition = text.split(/ WHERE /i).at(-1)!;
    // A statement that finds its rows by another column may have hit this one.
    return parts.every((part) => {
      const column = part.slice(0, part.indexOf(' '));
      const value = part.slice(part.indexOf(' ') + 1);
      return !/ WHERE /i.test(text) || !hasWord(condition, column) || hasWord(condition, value);
    });
  };
}

/** Whether a statement such as `INSERT INTO totals SELECT … FROM orders` names `table` only as its source. */
function isOnlySelectedFrom(text: string, table: string): boolean {
  const target = /^(?:UPDATE|INSERT|REPLACE|DELETE)\b(.*?)\bSELECT\b/is.exec(text)?.[1];
  return target !== undefined && !hasWord(target, table.slice(table.lastIndexOf('.') + 1));
}

function mayWriteCell(text: string, column: string | undefined, { observed }: StateDifference): boolean {
  const assignments = /^UPDATE .*? SET (.*?)(?: WHERE .*)?$/i.exec(text)?.[1];
  if (column !== undefined) return assignments === undefined || hasWord(assignments, column.split('.')[0]);
  // Only an insertion adds a row.
  return observed === undefined || (assignments === undefined && !/^DELETE /i.test(text));
}

function hasWord(text: string, word: string): boolean {
  return new RegExp(`(?<!\\w)${RegExp.escape(word)}(?!\\w)`, 'i').test(text);
}
