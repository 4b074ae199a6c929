/**
 * Matches each delivery to the application with the send of its message. A message is identified by the event of its first send.
 * Deliveries are numbered in history order and stored in parallel arrays. Those of one message form a linked list, which starts at
 * `last` and follows `before`. If the message of event 4 is delivered by two processes, at events 9 and 12:
 *
 *     at = [9, 12]     sent = [4, 4]     before = [-1, 0]     last[4] = 1
 */

import type { DeliverySpec } from '../../src/history/header.js';
import type { History } from '../../src/history/history.js';
import { parseExactJson } from '../../src/history/json/exact-json.js';
import { createFieldScanner, skipJsonValue, sliceText } from '../../src/history/json/field-scanner.js';
import { readNamedField } from '../../src/history/rename.js';
import type { FindingsBuilder } from '../base/findings.js';
import { consumptionOf } from '../evidence/events/consumption.js';
import { rowsOfKind } from '../evidence/events/event-index.js';
import { formatIncarnation, nodeAt } from '../evidence/events/incarnations.js';

/** The first delivery of each message to each node's application, in history order. */
export type ApplicationDeliveries = NonNullable<ReturnType<typeof readApplicationDeliveries>>;

/**
 * Reads the deliveries that the spec orders. Returns undefined if the spec names a delivery event but no `id` fields.
 */
export function readApplicationDeliveries(history: History, spec: DeliverySpec, findings: FindingsBuilder) {
  const { deliver, id } = spec;
  if (deliver !== undefined && id === undefined) return undefined;
  const sends = readMessages(history, spec);
  const last = new Int32Array(history.length).fill(-1);
  const [at, sent, before] = Array.from({ length: 3 }, () => new Int32Array(history.length));
  let count = 0;
  /** Repeated deliveries: the repeat, the first delivery, and the send. */
  const duplicates: { row: number; before: number; sent: number }[] = [];

  /** Only the first delivery of a message to a process counts. Later ones are recorded as duplicates. */
  function add(message: number, row: number): void {
    let same = last[message];
    while (same >= 0 && history.process[at[same]] !== history.process[row]) same = before[same];
    if (same >= 0) return void duplicates.push({ row, before: at[same], sent: message });
    at[count] = row;
    sent[count] = message;
    before[count] = last[message];
    last[message] = count++;
  }

  let unsent: number[] = [];
  if (deliver !== undefined) unsent = addReported(rowsOfKind(history, 'node', deliver), spec, sends, add, findings);
  else addConsumed(spec, sends.messageOf, add, findings);
  return {
    count,
    /** For each delivery: the event at which it happens, and the send of its message. */
    at: at.subarray(0, count),
    sent: sent.subarray(0, count),
    /** For each delivery: the previous delivery of the same message, or -1. */
    before: before.subarray(0, count),
    /** For each send: the last delivery of its message, or -1. */
    last,
    /** True if nodes report deliveries as local events. Otherwise a message counts as delivered when it is consumed. */
    byEvents: deliver !== undefined,
    /**
     * For each send: the original send of the message (itself, unless it is a retransmission), or -1 if it is not
     * ordered.
     */
    messageOf: sends.messageOf,
    messages: sends.messages,
    duplicates,
    /** The reported deliveries of messages that no node had sent. */
    unsent,
  };
}

type Add = (message: number, row: number) => void;

/** Returns the deliveries that match no earlier send. */
function addReported(
  rows: Int32Array,
  { id = [], order }: DeliverySpec,
  { byId, identify }: ReturnType<typeof readMessages>,
  add: Add,
  findings: FindingsBuilder,
): number[] {
  const { history } = findings;
  const unsent: number[] = [];
  for (const row of rows) {
    const message = byId.get(identify(row));
    if (message !== undefined && message < row) add(message, row);
    // It may be the delivery of any message, including one that came too early.
    else if (message === undefined && id.some((field) => readNamedField(history.body(row), field) === undefined))
      findings.unjudged(
        order,
        'bad-evidence',
        `the delivery in event ${row} lacks a field of its ID (${id.join(', ')})`,
      );
    // A node may deliver its own message before sending it, and may even restart in between.
    else if (message === undefined || nodeAt(history, message) !== nodeAt(history, row)) unsent.push(row);
  }
  return unsent;
}

/** Adds a delivery for each consumed message, for those nodes whose consumption order is known exactly. */
function addConsumed({ order }: DeliverySpec, messageOf: Int32Array, add: Add, findings: FindingsBuilder): void {
  const { history } = findings;
  const { count, at, delivery, exact } = consumptionOf(history);
  const isNode = history.processes.map(({ role }) => role === 'node');
  for (let k = 0; k < count; k++) {
    const message = messageOf[history.ref[delivery[k]]];
    const process = history.process[at[k]];
    if (message >= 0 && isNode[process] && exact[process] === 1) add(message, at[k]);
  }
  // The other nodes were left out above. That matters only if one got at least two messages, which it could have reordered.
  if (!exact.includes(0)) return;
  const received = new Int32Array(history.processes.length);
  for (const row of rowsOfKind(history, 'relay', 'deliver'))
    if (messageOf[history.ref[row]] === history.ref[row]) received[history.process[row]]++;
  for (const [process, messages] of received.entries()) {
    if (!isNode[process] || exact[process] === 1 || messages < 2) continue;
    const why = `${formatIncarnation(history, process)} does not report the order in which it consumes messages`;
    findings.unjudged(order === 'causal' ? ['fifo', 'causal'] : [order], 'ambiguous', why);
  }
}

/** Finds the nodes' sends of the ordered message types. Sends with equal `id` fields are copies of the first one. */
function readMessages(history: History, { messages: types, id }: DeliverySpec) {
  const send = history.kindOf('relay', 'send');
  const tracked = types.map((type) => history.typeOf(type));
  const isTracked = history.types.map((_, type) => tracked.includes(type));
  const isNode = history.processes.map(({ role }) => role === 'node');
  const identify = createIdentity(history, id ?? []);
  const byId = new Map<string, number>();
  const messageOf = new Int32Array(history.length).fill(-1);
  let messages = 0;
  for (let row = 0; row < history.length; row++) {
    if (history.kind[row] !== send || !isTracked[history.type[row]] || !isNode[history.process[row]]) continue;
    const name = id === undefined ? undefined : identify(row);
    const message = (name === undefined ? undefined : byId.get(name)) ?? row;
    messageOf[row] = message;
    if (message !== row) continue;
    if (name !== undefined) byId.set(name, row);
    messages++;
  }
  return { messages, messageOf, byId, identify };
}

function createIdentity(history: History, id: readonly string[]): (row: number) => string {
  // The scanner finds only fields at the top level.
  if (id.some((field) => field.includes('.')))
    return (row) => {
      const body = parseExactJson(history.bodyText(row) || '{}');
      return JSON.stringify(id.map((field) => readNamedField(body, field)));
    };
  const fields = createFieldScanner(history, id);
  return (row) => {
    if (!fields.scan(row)) return '';
    const bytes = fields.bytes();
    return fields.offsets.reduce(
      (name, p) => `${name} ${p < 0 ? '' : sliceText(bytes, p, skipJsonValue(bytes, p))}`,
      '',
    );
  };
}
