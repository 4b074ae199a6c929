import { type EventSourceName, KIND_PATTERN, KIND_SYNTAX } from '../../event.js';
import type { History } from '../../history.js';
import { LineError } from '../errors.js';
import * as K from '../parser/keys.js';
import type { ScannedLine } from '../parser/scan-line.js';
import { assembleHistory } from './assemble.js';
import { clearRows, type EventColumns, growColumns, ROWS_PER_CLEAR } from './columns.js';
import { classifyEvent, EventClass } from './event-class.js';
import { addClientEventRow, addDeliverEvent, addOtherEvent, addPublication } from './event-handlers.js';
import { type ColumnBuilder, EVENT_SOURCES, hasEventKey, MAX_INT32, missingKeyError } from './state.js';

/** Grows the columns to hold `count` events. Calling this with an estimate of the total avoids repeated growth. */
export function reserveRows(builder: ColumnBuilder, count: number): void {
  const capacity = Math.ceil(count / ROWS_PER_CLEAR) * ROWS_PER_CLEAR;
  if (capacity > builder.columns.capacity) growColumns(builder.columns, capacity);
}

/**
 * Validates `builder.line` and appends it as the next event. `bytes` is the buffer it was scanned from. Throws
 * LineError.
 */
export function addScannedEvent(builder: ColumnBuilder, bytes: Uint8Array): void {
  const { line, columns, count: row } = builder;
  const { present } = line;
  if (row === columns.capacity) reserveRows(builder, row * 1.5);
  if (row % ROWS_PER_CLEAR === 0) clearRows(columns, row);
  columns.time[row] = validateIndexAndTime(builder, row);
  const kind = internKind(builder);
  columns.kind[row] = kind;
  if ((present & CLAIM_KEYS) !== 0) addClaims(line, columns, row);

  const eventClass = builder.eventClasses[kind]!;
  if (eventClass === EventClass.Deliver) addDeliverEvent(builder, row);
  else if (eventClass >= EventClass.Send) addPublication(builder, row, eventClass);
  else if (eventClass <= EventClass.Complete) addClientEventRow(builder, row, eventClass);
  else addOtherEvent(builder, row, eventClass);

  // Store `why` first. The store maps each event to its last chunk, which must be the one that holds the body.
  if ((present & (1 << K.WHY)) !== 0) builder.texts.storeWhy(bytes, line.whyStart, line.whyEnd, row);
  if ((present & (1 << K.BODY)) !== 0) {
    columns.bodyLength[row] = line.bodyEnd - line.bodyStart;
    columns.bodyStart[row] = builder.texts.store(bytes, line.bodyStart, line.bodyEnd, row);
  }
  builder.count = row + 1;
}

export function finishColumns(builder: ColumnBuilder, ending: History['ending']): History {
  return assembleHistory({ ...builder, length: builder.count, ending, processes: builder.incarnations.processes });
}

const CLAIM_KEYS =
  (1 << K.SEEN) |
  (1 << K.HANDLING) |
  (1 << K.CLAIMED_SEQ) |
  (1 << K.TYPE) |
  (1 << K.MSG_ID) |
  (1 << K.IN_REPLY_TO) |
  (1 << K.CLOCK) |
  (1 << K.TX);

/** Copies the fields that have the same meaning for every kind of event. The row has already been cleared. */
function addClaims(line: ScannedLine, columns: EventColumns, row: number): void {
  const { present, numbers, names } = line;
  if ((present & (1 << K.SEEN)) !== 0) columns.seen[row] = Math.min(numbers[K.SEEN]!, MAX_INT32);
  if ((present & (1 << K.HANDLING)) !== 0) columns.handling[row] = Math.min(numbers[K.HANDLING]!, MAX_INT32);
  if ((present & (1 << K.CLAIMED_SEQ)) !== 0) {
    columns.claimedSeq[row] = Math.min(numbers[K.CLAIMED_SEQ]!, MAX_INT32);
  }
  if ((present & (1 << K.TYPE)) !== 0) columns.type[row] = names[K.TYPE - K.FIRST_NAME_KEY]!;
  if ((present & (1 << K.MSG_ID)) !== 0) columns.msgId[row] = numbers[K.MSG_ID]!;
  if ((present & (1 << K.IN_REPLY_TO)) !== 0) columns.inReplyTo[row] = numbers[K.IN_REPLY_TO]!;
  if ((present & (1 << K.CLOCK)) !== 0) columns.clock[row] = numbers[K.CLOCK]!;
  if ((present & (1 << K.TX)) !== 0) columns.tx[row] = line.tx;
}

/** Validates `i` and `t`, and returns the event's time. */
function validateIndexAndTime(builder: ColumnBuilder, row: number): number {
  const { present, numbers } = builder.line;
  const previous = row > 0 ? builder.columns.time[row - 1]! : 0;
  if ((present & (1 << K.I)) !== 0) {
    const i = numbers[K.I]!;
    if (i !== row)
      throw new LineError(`"i" is ${i}`, `expected ${row}, because events are numbered from 0 without gaps`);
  } else if (builder.strict) throw missingKeyError(K.I);
  if ((present & (1 << K.T)) !== 0) {
    const t = numbers[K.T]!;
    if (t < previous)
      throw new LineError(`"t" is ${t}, but the previous event has ${previous}`, 'time must not decrease');
    return t;
  }
  if (builder.strict) throw missingKeyError(K.T);
  return row > 0 ? previous + 1 : 0;
}

function internKind(builder: ColumnBuilder): number {
  const { line, kindIds } = builder;
  if (!hasEventKey(builder, K.V)) throw missingKeyError(K.V);
  if (!hasEventKey(builder, K.K)) throw missingKeyError(K.K);
  const v = line.names[K.V - K.FIRST_NAME_KEY]!;
  const k = line.names[K.K - K.FIRST_NAME_KEY]!;
  const pair = k * EVENT_SOURCES.length + v;
  if (v < EVENT_SOURCES.length && pair < kindIds.length && kindIds[pair]! >= 0) return kindIds[pair]!;
  return addKind(builder, v, k, pair);
}

function addKind(builder: ColumnBuilder, v: number, k: number, pair: number): number {
  const { kinds, kindIds, eventClasses } = builder;
  const source = EVENT_SOURCES[v] as EventSourceName | undefined;
  if (source === undefined) {
    const given = JSON.stringify(builder.sources.list[v]);
    throw new LineError(`"v" is ${given}`, `expected one of ${EVENT_SOURCES.join(', ')}`);
  }
  const name = builder.kindNames.list[k]!;
  if (!KIND_PATTERN.test(name))
    throw new LineError(`"k" is ${JSON.stringify(name)}`, `expected a kind such as "send": ${KIND_SYNTAX}`);
  while (kindIds.length <= pair) kindIds.push(-1);
  eventClasses.push(classifyEvent(source, name));
  kindIds[pair] = kinds.length;
  return kinds.push({ v: source, k: name }) - 1;
}
