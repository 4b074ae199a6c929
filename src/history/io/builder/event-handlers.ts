import { HARNESS } from '../../event.js';
import { LineError } from '../errors.js';
import * as K from '../parser/keys.js';
import { EventClass } from './event-class.js';
import { currentIncarnation, findProcess, getOrCreateProcess } from './incarnations.js';
import { findRequest, trackMessageId } from './reply-index.js';
import { type ColumnBuilder, hasEventKey, MAX_INT32, missingKeyError } from './state.js';

// What each kind of event must say, and what it refers to. All throw LineProblem.

/** invoke, ok, fail, info. */
export function addClientEventRow(builder: ColumnBuilder, row: number, eventClass: EventClass): void {
  const { columns, incarnations, nodeCount } = builder;
  const process = eventProcess(builder);
  const participantId = incarnations.participant[process]!;
  if (participantId < nodeCount || !isParticipant(builder, participantId))
    throw undeclaredError(builder, participantId, 'clients');
  columns.process[row] = process;
  columns.position[row] = incarnations.positions[process]!++;
  if (eventClass === EventClass.Invoke) addInvoke(builder, row, process, participantId);
  else addCompletion(builder, row, process);
}

function addInvoke(builder: ColumnBuilder, row: number, process: number, participantId: number): void {
  const { columns, incarnations } = builder;
  const open = incarnations.openInvoke[process]!;
  if (open >= 0) {
    const problem = `${formatIncarnation(builder, process)} invokes while its operation ${columns.seq[open]} is open`;
    throw new LineError(problem, 'expected its ok, fail or info first');
  }
  if (incarnations.endedByInfo[process]) {
    const problem = `${formatIncarnation(builder, process)} invokes after an info`;
    throw new LineError(problem, 'after an info a client goes on as its next life');
  }
  const last = incarnations.lastOp[participantId] ?? 0;
  const op = hasEventKey(builder, K.OP) ? readCounter(builder, K.OP) : defaultOrThrow(builder, K.OP, last + 1);
  if (op <= last)
    throw new LineError(`"op" is ${op}, the last one of this client was ${last}`, 'operations count upwards');
  incarnations.lastOp[participantId] = op;
  incarnations.openInvoke[process] = row;
  columns.seq[row] = op;
}

function addCompletion(builder: ColumnBuilder, row: number, process: number): void {
  const { columns, incarnations } = builder;
  const open = incarnations.openInvoke[process]!;
  if (open < 0) {
    throw new LineError(`${formatIncarnation(builder, process)} has no operation open`, 'expected an invoke before it');
  }
  const expected = columns.seq[open]!;
  const op = hasEventKey(builder, K.OP) ? readCounter(builder, K.OP) : defaultOrThrow(builder, K.OP, expected);
  if (op !== expected) {
    const problem = `"op" is ${op}, but operation ${expected} of ${formatIncarnation(builder, process)} is open`;
    throw new LineError(problem, `expected ${expected}`);
  }
  columns.seq[row] = expected;
  columns.ref[row] = open;
  incarnations.openInvoke[process] = -1;
  if (builder.kinds[columns.kind[row]!]!.k === 'info') incarnations.endedByInfo[process] = true;
}

/** send, garbled and node events. */
export function addPublication(builder: ColumnBuilder, row: number, eventClass: EventClass): void {
  const { columns, incarnations, line } = builder;
  const process = eventProcess(builder);
  const published = incarnations.published[process]!;
  const last = published.length;
  const seq = hasEventKey(builder, K.SEQ) ? readCounter(builder, K.SEQ) : defaultOrThrow(builder, K.SEQ, last + 1);
  if (seq !== last + 1) throw gapError(builder, K.SEQ, seq, last, process);
  columns.process[row] = process;
  columns.position[row] = incarnations.positions[process]!++;
  columns.seq[row] = seq;
  if (hasEventKey(builder, K.TO)) columns.to[row] = line.names[K.TO - K.FIRST_NAME_KEY]!;
  if (eventClass === EventClass.Send) addSend(builder, row, process);
  else if (eventClass !== EventClass.Malformed) {
    const participantId = incarnations.participant[process]!;
    if (participantId >= builder.nodeCount) throw undeclaredError(builder, participantId, 'nodes');
    // A recv of what was never delivered is its node's lie and no mistake of the log.
    if (eventClass === EventClass.Recv && hasEventKey(builder, K.DELIVERY))
      columns.ref[row] = incarnations.delivered[process]![line.numbers[K.DELIVERY]! - 1] ?? -1;
  }
  published.push(row);
}

function addSend(builder: ColumnBuilder, row: number, process: number): void {
  const { columns, line, replyIndex } = builder;
  if (!hasEventKey(builder, K.TO)) throw missingKeyError(K.TO);
  if (!hasEventKey(builder, K.TYPE)) throw missingKeyError(K.TYPE);
  const to = columns.to[row]!;
  if (hasEventKey(builder, K.MSG_ID)) trackMessageId(replyIndex, process, to, line.numbers[K.MSG_ID]!);
  if (hasEventKey(builder, K.IN_REPLY_TO)) {
    columns.ref[row] = findRequest(
      replyIndex,
      row,
      process,
      to,
      line.numbers[K.IN_REPLY_TO]!,
      columns,
      builder.incarnations,
    );
  }
}

export function addDeliverEvent(builder: ColumnBuilder, row: number): void {
  const { columns, incarnations } = builder;
  const process = eventProcess(builder);
  const delivered = incarnations.delivered[process]!;
  const last = delivered.length;
  const delivery = hasEventKey(builder, K.DELIVERY)
    ? readCounter(builder, K.DELIVERY)
    : defaultOrThrow(builder, K.DELIVERY, last + 1);
  if (delivery !== last + 1) throw gapError(builder, K.DELIVERY, delivery, last, process);
  columns.process[row] = process;
  columns.seq[row] = delivery;
  columns.ref[row] = findSend(builder, incarnations.participant[process]!);
  delivered.push(row);
}

/** hold, drop, faults, the run's own events, and kinds that nobody knows. */
export function addOtherEvent(builder: ColumnBuilder, row: number, eventClass: EventClass): void {
  const { columns, line } = builder;
  let isKnown = hasEventKey(builder, K.NODE);
  if (eventClass === EventClass.Fault) {
    columns.seq[row] = hasEventKey(builder, K.FAULT)
      ? readCounter(builder, K.FAULT)
      : defaultOrThrow(builder, K.FAULT, undefined);
  } else if (eventClass === EventClass.HoldOrDrop) {
    if (!isKnown) throw missingKeyError(K.NODE);
    const receiver = line.names[K.NODE - K.FIRST_NAME_KEY]!;
    columns.ref[row] = findSend(builder, receiver);
    // A message may be lost because there is nobody of that name.
    isKnown = isParticipant(builder, receiver);
  }
  // ... or no life of it.
  if (isKnown && (hasEventKey(builder, K.LIFE) || !builder.strict)) columns.process[row] = eventProcess(builder);
}

/** The process whose event this is. */
function eventProcess(builder: ColumnBuilder): number {
  const { incarnations } = builder;
  const participantId = requireParticipant(builder, K.NODE);
  if (hasEventKey(builder, K.LIFE))
    return getOrCreateProcess(incarnations, participantId, readCounter(builder, K.LIFE));
  return getOrCreateProcess(
    incarnations,
    participantId,
    defaultOrThrow(builder, K.LIFE, builder.strict ? undefined : currentIncarnation(incarnations, participantId)),
  );
}

/** The participant under `key`, who must be one that the header or the run knows. */
function requireParticipant(builder: ColumnBuilder, key: number): number {
  if (!hasEventKey(builder, key)) throw missingKeyError(key);
  const participantId = builder.line.names[key - K.FIRST_NAME_KEY]!;
  if (isParticipant(builder, participantId)) return participantId;
  const problem = `"${K.EVENT_KEYS[key]}" is ${JSON.stringify(builder.participants.list[participantId])}, whom the header does not know`;
  throw new LineError(problem, 'add it to the header\'s "nodes" or "clients"');
}

function isParticipant(builder: ColumnBuilder, participantId: number): boolean {
  return participantId < builder.declaredCount || builder.participants.list[participantId] === HARNESS;
}

/** The row of the send that `from`, `fromLife` and `fromSeq` name. */
function findSend(builder: ColumnBuilder, receiver: number): number {
  const { columns, incarnations } = builder;
  const from = requireParticipant(builder, K.FROM);
  const life = hasEventKey(builder, K.FROM_LIFE)
    ? readCounter(builder, K.FROM_LIFE)
    : defaultOrThrow(builder, K.FROM_LIFE, incarnations.latestLife[from] ?? 1);
  if (!hasEventKey(builder, K.FROM_SEQ)) throw missingKeyError(K.FROM_SEQ);
  const seq = readCounter(builder, K.FROM_SEQ);
  const sender = findProcess(incarnations, from, life);
  const row = (sender < 0 ? undefined : incarnations.published[sender]![seq - 1]) ?? -1;
  const eventClass = row < 0 ? EventClass.Other : builder.eventClasses[columns.kind[row]!]!;
  if ((eventClass === EventClass.Send || eventClass === EventClass.Malformed) && columns.to[row] === receiver)
    return row;

  const message = `message ${seq} of ${builder.participants.list[from]} in life ${life}`;
  if (row < 0) throw new LineError(`${message} was not sent before`, EARLIER_SEND_HINT);
  if (eventClass !== EventClass.Send && eventClass !== EventClass.Malformed) {
    throw new LineError(`${message} is row ${row}, which is no send`, EARLIER_SEND_HINT);
  }
  const to = builder.participants.list[columns.to[row]!] ?? 'nobody';
  throw new LineError(`${message} was sent to ${to}`, `expected a message to ${builder.participants.list[receiver]}`);
}

const EARLIER_SEND_HINT = 'expected the coordinates of an earlier send';

/** What stands for a key that is missing; only a log that the recorder did not write may miss it. */
function defaultOrThrow(builder: ColumnBuilder, key: number, fallback: number | undefined): number {
  if (builder.strict || fallback === undefined) throw missingKeyError(key);
  return fallback;
}

/** A number that counts something. */
function readCounter(builder: ColumnBuilder, key: number): number {
  const value = builder.line.numbers[key]!;
  if (value >= 1 && value <= MAX_INT32) return value;
  throw new LineError(`"${K.EVENT_KEYS[key]}" is ${value}`, 'it counts from 1, to at most 2^31 - 1');
}

function gapError(builder: ColumnBuilder, key: number, found: number, last: number, process: number): LineError {
  const problem = `"${K.EVENT_KEYS[key]}" is ${found}, the last one of ${formatIncarnation(builder, process)} was ${last}`;
  return new LineError(problem, `expected ${last + 1}: they count without gaps`);
}

function undeclaredError(builder: ColumnBuilder, participantId: number, list: 'nodes' | 'clients'): LineError {
  const problem = `${builder.participants.list[participantId]} is not among the header's ${list}`;
  return new LineError(problem, `add it to "${list}", or correct "v" or "node"`);
}

function formatIncarnation(builder: ColumnBuilder, process: number): string {
  const { participant: participantId, life } = builder.incarnations.processes[process]!;
  return `${participantId} in life ${life}`;
}
