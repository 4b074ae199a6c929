import type { Header } from '../../header.js';
import type { History, Kind, Process } from '../../history.js';
import { parseExactJson } from '../../json/exact-json.js';
import type { NameTable } from '../parser/name-table.js';
import { type TransactionIdTable, transactionIdOfKey } from '../parser/transaction-ids.js';
import { type EventColumns, trimColumns } from './columns.js';
import type { TextStore } from './text-store.js';

export interface HistoryParts {
  header: Header;
  length: number;
  ending: History['ending'];
  kinds: Kind[];
  processes: Process[];
  types: NameTable;
  participants: NameTable;
  transactions: TransactionIdTable;
  columns: EventColumns;
  texts: TextStore;
}

/** Wraps the finished columns and name tables in the `History` interface. */
export function assembleHistory(parts: HistoryParts): History {
  const { header, length, ending, kinds, processes, types, participants, transactions, columns, texts } = parts;
  trimColumns(columns, length);
  const { bodyStart, bodyLength, capacity: _, ...shared } = columns;

  function bodyText(row: number): string {
    const bytes = bodyLength[row]!;
    return bytes > 0 ? texts.text(row, bodyStart[row]!, bytes) : '';
  }

  /** Callers may keep the bytes of a body, so they must not share a buffer that the store reuses. */
  function copyBody(row: number): Uint8Array {
    return Buffer.from(texts.chunk(row).subarray(bodyStart[row]!, bodyStart[row]! + bodyLength[row]!));
  }

  return {
    header,
    length,
    ending,
    kinds,
    processes,
    types: types.list,
    participants: participants.list,
    ...shared,
    readings: new Map(),
    kindOf: (v, k) => kinds.findIndex((kind) => kind.v === v && kind.k === k),
    typeOf: createNameLookup(types),
    participantOf: createNameLookup(participants),
    txName: (key) => transactionIdOfKey(transactions, key),
    bodyBytes: texts.isSpilled ? copyBody : texts.chunk,
    bodyStart: texts.isSpilled ? () => 0 : (row) => bodyStart[row]!,
    bodyLength: (row) => bodyLength[row]!,
    bodyText,
    body: (row) => (bodyLength[row]! > 0 ? parseExactJson(bodyText(row)) : {}),
    why: (row) => texts.why(row),
  };
}

/** Returns a function that maps a name to its index, or to -1 if it is unknown. */
function createNameLookup({ list }: NameTable): (name: string) => number {
  const numbers = new Map(list.map((name, number) => [name, number]));
  return (name) => numbers.get(name) ?? -1;
}
