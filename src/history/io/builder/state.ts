import { EVENT_KINDS } from '../../event.js';
import type { Header } from '../../header.js';
import type { Kind } from '../../history.js';
import { traitsOf } from '../../traits.js';
import { LineError } from '../errors.js';
import { HISTORY_LIMITS } from '../limits.js';
import * as K from '../parser/keys.js';
import { createNameTable, internName, type NameTable } from '../parser/name-table.js';
import { createScannedLine, type ScannedLine } from '../parser/scan-line.js';
import { createTransactionIdTable, type TransactionIdTable } from '../parser/transaction-ids.js';
import { createEventColumns, type EventColumns, ROWS_PER_CLEAR } from './columns.js';
import type { EventClass } from './event-class.js';
import { createIncarnationTable, type IncarnationTable } from './incarnations.js';
import { createReplyIndex, type ReplyIndex } from './reply-index.js';
import type { TextStore } from './text-store.js';

/**
 * The state of a history that is being built. It is a plain record, not a closure, for speed: V8 specializes closures
 * for the first history that is read, which makes the second one slow.
 */
export interface ColumnBuilder {
  readonly header: Header;
  /**
   * True for a recorded history, which must have every field. Other histories may omit counters, but any given are
   * validated.
   */
  readonly strict: boolean;
  /** The nodes, the clients, the services, and then any other names that events mention. */
  readonly participants: NameTable;
  readonly nodeCount: number;
  /** The number of nodes, clients and services in the header. */
  readonly declaredCount: number;
  readonly types: NameTable;
  readonly sources: NameTable;
  readonly kindNames: NameTable;
  readonly transactions: TransactionIdTable;
  /** The scanner fills this in, and `addScannedEvent` consumes it. */
  readonly line: ScannedLine;
  readonly kinds: Kind[];
  /** Maps a (source, kind name) pair to its index in `kinds`. */
  readonly kindIds: number[];
  /** The class of each entry in `kinds`. */
  readonly eventClasses: EventClass[];
  readonly columns: EventColumns;
  readonly incarnations: IncarnationTable;
  readonly replyIndex: ReplyIndex;
  /** In an open system, where any node may reply to a client: the latest request, by `client/msgId`. */
  readonly clientRequests: Map<string, number> | undefined;
  readonly texts: TextStore;
  count: number;
}

export const EVENT_SOURCES: readonly string[] = [...Object.keys(EVENT_KINDS), 'node'];
export const MAX_INT32 = 2 ** 31 - 1;

export function createColumnBuilder(header: Header, texts: TextStore): ColumnBuilder {
  const participants = createNameTable('participants', HISTORY_LIMITS.participants);
  for (const name of [...header.nodes, ...header.clients, ...(header.services ?? [])]) internName(participants, name);
  const types = createNameTable('message types', HISTORY_LIMITS.names);
  const kindNames = createNameTable('kinds', HISTORY_LIMITS.names);
  const sources = createNameTable('event sources', 64);
  for (const v of EVENT_SOURCES) internName(sources, v);
  const transactions = createTransactionIdTable();
  const tables = { v: sources, k: kindNames, node: participants, to: participants, type: types, from: participants };
  return {
    header,
    strict: header.sealed,
    participants,
    nodeCount: header.nodes.length,
    declaredCount: participants.list.length,
    types,
    sources,
    kindNames,
    transactions,
    line: createScannedLine(tables, transactions),
    kinds: [],
    kindIds: [],
    eventClasses: [],
    columns: createEventColumns(ROWS_PER_CLEAR),
    incarnations: createIncarnationTable(participants, header.nodes.length, header.services),
    replyIndex: createReplyIndex(),
    clientRequests: traitsOf(header.spec).acceptsAnyReplier ? new Map() : undefined,
    texts,
    count: 0,
  };
}

/** Whether the current line has this key. */
export function hasEventKey(builder: ColumnBuilder, key: number): boolean {
  return (builder.line.present & (1 << key)) !== 0;
}

export function missingKeyError(key: number): LineError {
  return new LineError(`"${K.EVENT_KEYS[key]}" is missing`, 'it is required for this kind of event');
}
