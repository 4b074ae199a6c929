import { LINK_TABLE } from '../../../../checkers/compare/id-links.js';
import type { StateDifference } from '../../../../checkers/core/violation-details.js';
import { ADAPTER_NAME } from '../../../history/event.js';
import type { TrafficExchange } from '../../../history/traffic/exchange.js';
import { serverKindOf } from '../../../history/traffic/protocols.js';
import { matchesIgnored } from '../../../history/trials.js';
import { groupByKey } from '../../../support/collections.js';
import type { WireCall } from './tasks.js';
import type { TrialSender } from './trial-owners.js';
import { readWholeRequest, stripMemberNumber } from './wire-text.js';

/**
 * The cause of a wrong cell is its last write, the write that this has overwritten, and what their requests had read before. An
 * object-relational mapper buries those among dozens of others, often on the same table. So each test of a statement, such as for
 * the row or the column, narrows the choice, unless no statement passes it.
 */

/** Why a statement is shown. */
export interface CauseMark {
  /** 0 for the statements that are always shown, and higher for those of further differences. */
  rank: number;
  note?: string;
}

const MAX_EXPLAINED_DIFFERENCES = 3;
const LINKS = new RegExp(`^${LINK_TABLE}(?<table>.+)\\.(?<column>[^.]+)$`);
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

/** `calls` are those of one run, in the order in which they took effect. `observed` are those of the reads that followed it. */
export function findCauseStatements(
  calls: readonly WireCall[],
  differences: readonly StateDifference[],
  owners: ReadonlyMap<WireCall, TrialSender>,
  observed: readonly WireCall[],
): Map<WireCall, CauseMark> {
  const statements = calls.filter(({ exchange }) => exchange.from !== ADAPTER_NAME && exchange.role !== 'transaction');
  const writes = statements.filter(({ exchange }) => exchange.role !== 'read' && exchange.role !== 'housekeeping');
  const reads = statements.filter(({ exchange }) => exchange.role === 'read');
  const marks = new Map<WireCall, CauseMark>();
  const mark = (call: WireCall | undefined, one: CauseMark) => call && !marks.has(call) && marks.set(call, one);

  /** Marks the last two of `candidates`, and the reads before each. */
  function markWrites(candidates: readonly WireCall[], tests: readonly CallTest[], rank: number, note?: string): void {
    const last = candidates.at(-1);
    if (last === undefined) return;
    const isRival = (call: WireCall) =>
      (!owners.has(call) || owners.get(call) !== owners.get(last)) &&
      (!call.transaction || call.transaction !== last.transaction);
    const previous = narrow(candidates.slice(0, -1), [isRival]).at(-1);
    mark(last, { rank, ...(note && { note }) });
    mark(previous, { rank });
    for (const write of previous ? [previous, last] : [last]) {
      const owner = owners.get(write);
      const earlier = reads.filter(
        (read) =>
          statements.indexOf(read) < statements.indexOf(write) &&
          (!owner || (owners.get(read) ?? owner) === owner) &&
          (!read.transaction || !write.transaction || read.transaction === write.transaction || owners.has(read)),
      );
      const related = narrow(earlier, [...tests, ({ exchange }) => exchange.from === write.exchange.from]);
      // If nobody knows whose they are, the last one may be the other request's.
      const isCertain = (read: WireCall) => (owner && owners.has(read)) || (read.transaction && write.transaction);
      const count = related.length > 0 && isCertain(related.at(-1)!) ? 1 : 2;
      for (const read of related.slice(-count)) mark(read, { rank });
    }
  }

  const distinct = [...groupByKey(differences, ({ table }) => table).values()].slice(0, MAX_EXPLAINED_DIFFERENCES);
  const unwritten: string[] = [];
  for (const [difference] of distinct) {
    const { table } = difference;
    const column = LINKS.exec(table)?.groups?.column ?? difference.column;
    const isOfTable = ({ exchange }: WireCall) => touchesTable(exchange, table);
    const isCall = STUB_CALL.test(table);
    const own = (isCall ? statements : writes).filter(isOfTable);
    const isOfRow = createRowTest(difference);
    const isOfCell = ({ exchange }: WireCall) => mayWriteCell(readWholeRequest(exchange), column, difference);
    const chosen = isCall ? own : narrow(own, [hasEffect, isOfRow, isOfCell]);
    const name = LINKS.exec(table)?.groups?.table ?? table;
    const hasColumns = column !== undefined && serverKindOf(own[0]?.exchange.protocol ?? '') === 'database';
    const note = isCall ? 'last such call' : `last write of ${hasColumns ? `${name}.${column}` : name}`;
    const rank = marks.size === 0 ? 0 : distinct.findIndex(([one]) => one === difference);
    markWrites(chosen, [isOfTable, isOfRow], rank, chosen.some(hasEffect) ? note : undefined);
    if (own.length === 0 && !table.startsWith('reply of ')) unwritten.push(name);
  }
  if (marks.size > 0) return marks;

  const failed = differences.length > 0 ? undefined : statements.find(({ exchange }) => exchange.outcome === 'error');
  const sharesResource = (other: WireCall) => (call: WireCall) =>
    call.exchange.resources?.some((name) => other.exchange.resources?.includes(name)) === true;
  // The write may be missing, or that of a trigger, a cascade or a procedure. A wrong reply has no table.
  const isObserved = (call: WireCall) => unwritten.length === 0 && observed.some(sharesResource(call));
  const others = narrow(writes, failed ? [sharesResource(failed)] : [hasEffect, isObserved]);
  const note = unwritten.length > 0 ? `last write of any data, as no write names ${unwritten[0]}` : undefined;
  mark(failed, { rank: 0 });
  markWrites(others, others.slice(-1).map(sharesResource), 0, note);
  // A deadlock takes two writes of each request.
  if (failed) for (const write of others.slice(-4)) mark(write, { rank: 0 });
  return marks;
}

type CallTest = (call: WireCall) => boolean;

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

function mayWriteCell(text: string, column: string | undefined, { observed }: StateDifference): boolean {
  const assignments = /^UPDATE .*? SET (.*?)(?: WHERE .*)?$/i.exec(text)?.[1];
  if (column !== undefined) return assignments === undefined || hasWord(assignments, column.split('.')[0]);
  // Only an insertion adds a row.
  return observed === undefined || (assignments === undefined && !/^DELETE /i.test(text));
}

function hasWord(text: string, word: string): boolean {
  return new RegExp(`(?<!\\w)${word.replace(/[^\w\s]/g, '\\$&')}(?!\\w)`, 'i').test(text);
}
