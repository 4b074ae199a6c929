import { harnessOf } from '../../event.js';
import { LineError } from '../errors.js';
import * as K from '../parser/keys.js';
import { EventClass } from './event-class.js';
import { currentIncarnation, findProcess, getOrCreateProcess } from './incarnations.js';
import { findRequest, trackMessageId } from './reply-index.js';
import { type ColumnBuilder, hasEventKey, MAX_INT32, missingKeyError } from './state.js';

// One handler per event class. Each validates the required fields, resolves references, and throws LineError.

/** Handles `invoke`, `ok`, `fail` and `info`. */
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
    const problem = `${formatIncarnation(builder, process)} invokes an operation while operation ${columns.seq[open]} is still open`;
    throw new LineError(problem, 'expected an ok, fail or info first');
  }
  if (incarnations.endedByInfo[process]) {
    const problem = `${formatIncarnation(builder, process)} invokes an operation after an info`;
    throw new LineError(problem, 'after an info, a client must continue with the next "life"');
  }
  const last = incarnations.lastOp[participantId] ?? 0;
  const op = hasEventKey(builder, K.OP) ? readCounter(builder, K.OP) : defaultOrThrow(builder, K.OP, last + 1);
  if (op <= last)
    throw new LineError(
      `"op" is ${op}, but this client's previous "op" was ${last}`,
      'operation numbers must increase',
    );
  incarnations.lastOp[participantId] = op;
  incarnations.openInvoke[process] = row;
  columns.seq[row] = op;
}

function addCompletion(builder: ColumnBuilder, row: number, process: number): void {
  const { columns, incarnations } = builder;
  const open = incarnations.openInvoke[process]!;
  if (open < 0) {
    throw new LineError(
      `${formatIncarnation(builder, process)} has no open operation`,
      'expected an invoke before this event',
    );
  }
  const expected = columns.seq[open]!;
  const op = hasEventKey(builder, K.OP) ? readCounter(builder, K.OP) : defaultOrThrow(builder, K.OP, expected);
  if (op !== expected) {
    const problem = `"op" is ${op}, but the open operation of ${formatIncarnation(builder, process)} is ${expected}`;
    throw new LineError(problem, `expected ${expected}`);
  }
  columns.seq[row] = expected;
  columns.ref[row] = open;
  incarnations.openInvoke[process] = -1;
  if (builder.kinds[columns.kind[row]!]!.k === 'info') incarnations.endedByInfo[process] = true;
}

/** Handles publications, the events that a process itself publishes: `send`, `garbled` and local events. */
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
    // A `recv` of a message that was never delivered is a bug in the node. The history itself is still valid.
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
  if (builder.clientRequests !== undefined) matchForwardedReply(builder, builder.clientRequests, row, process);
}

/** Links a reply to a client's request that went to another node, which presumably forwarded it. */
function matchForwardedReply(
  builder: ColumnBuilder,
  requests: Map<string, number>,
  row: number,
  process: number,
): void {
  const { columns, line, incarnations, nodeCount } = builder;
  const from = incarnations.participant[process]!;
  const to = columns.to[row]!;
  if (from >= nodeCount && hasEventKey(builder, K.MSG_ID)) requests.set(`${from}/${line.numbers[K.MSG_ID]}`, row);
  else if (to >= nodeCount && hasEventKey(builder, K.IN_REPLY_TO) && columns.ref[row]! < 0)
    columns.ref[row] = requests.get(`${to}/${line.numbers[K.IN_REPLY_TO]}`) ?? -1;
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

/** Handles `hold`, `drop`, fault events, disk and run events, and unknown kinds. */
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
    // A message may be dropped because its destination does not exist.
    isKnown = isParticipant(builder, receiver);
  }
  // The destination may also exist but be down. A recorded event then has no `life`.
  if (isKnown && (hasEventKey(builder, K.LIFE) || !builder.strict)) columns.process[row] = eventProcess(builder);
}

/** Returns the process that the current line's `node` and `life` identify. */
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

/** Returns the participant that the field `key` names. It must be declared in the header, or be the harness. */
function requireParticipant(builder: ColumnBuilder, key: number): number {
  if (!hasEventKey(builder, key)) throw missingKeyError(key);
  const participantId = builder.line.names[key - K.FIRST_NAME_KEY]!;
  if (isParticipant(builder, participantId)) return participantId;
  const problem = `"${K.EVENT_KEYS[key]}" is ${JSON.stringify(builder.participants.list[participantId])}, which is not declared in the header`;
  throw new LineError(problem, 'add it to the header\'s "nodes" or "clients"');
}

function isParticipant(builder: ColumnBuilder, participantId: number): boolean {
  return (
    participantId < builder.declaredCount || builder.participants.list[participantId] === harnessOf(builder.header)
  );
}

/** Returns the index of the send that `from`, `fromLife` and `fromSeq` identify. */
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

  const message = `message ${seq} from ${builder.participants.list[from]} (incarnation ${life})`;
  if (row < 0) throw new LineError(`${message} has not been sent`, EARLIER_SEND_HINT);
  if (eventClass !== EventClass.Send && eventClass !== EventClass.Malformed) {
    throw new LineError(`${message} refers to event ${row}, which is not a send`, EARLIER_SEND_HINT);
  }
  const to = builder.participants.list[columns.to[row]!] ?? 'no destination';
  throw new LineError(`${message} was sent to ${to}`, `expected a message to ${builder.participants.list[receiver]}`);
}

const EARLIER_SEND_HINT = '"from", "fromLife" and "fromSeq" must identify an earlier send';

/**
 * Returns the default for a missing key. Throws if there is none or the history is sealed, where no key may be omitted.
 */
function defaultOrThrow(builder: ColumnBuilder, key: number, fallback: number | undefined): number {
  if (builder.strict || fallback === undefined) throw missingKeyError(key);
  return fallback;
}

/** Returns the value of a counter field, which must be a positive 32-bit integer. */
function readCounter(builder: ColumnBuilder, key: number): number {
  const value = builder.line.numbers[key]!;
  if (value >= 1 && value <= MAX_INT32) return value;
  throw new LineError(`"${K.EVENT_KEYS[key]}" is ${value}`, 'expected an integer from 1 to 2^31 - 1');
}

function gapError(builder: ColumnBuilder, key: number, found: number, last: number, process: number): LineError {
  const problem = `"${K.EVENT_KEYS[key]}" is ${found}, but the previous one for ${formatIncarnation(builder, process)} was ${last}`;
  return new LineError(problem, `expected ${last + 1}, because the numbers must be consecutive`);
}

function undeclaredError(builder: ColumnBuilder, participantId: number, list: 'nodes' | 'clients'): LineError {
  const problem = `${builder.participants.list[participantId]} is not in the header's "${list}"`;
  return new LineError(problem, `add it to "${list}", or correct "v" or "node"`);
}

function formatIncarnation(builder: ColumnBuilder, process: number): string {
  const { participant, life } = builder.incarnations.processes[process]!;
  return `${participant} (incarnation ${life})`;
}
